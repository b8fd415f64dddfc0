using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class AbnormalStateTests(SharedApiServer servers)
{
    [Fact]
    public async Task An_emptied_volume_keeps_its_last_snapshot_and_is_not_proven_until_it_is_accepted()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("echo orders >data/content");
        await lab.BackUpAsync();
        await lab.ShellAsync("rm data/*");

        var backup = await lab.RunAsync(3, "dr-service backup production --json");
        var proof = await lab.RunAsync(3, "dr-service prove production --json");
        var kept = await lab.RunAsync(0, $"dr-restore get latest volumes:{lab.Space}/data/content");
        await lab.RunAsync(0, $"dr-service backup production --accept volumes:{lab.Space}/data");

        Assert.Equal([$"volumes.abnormal {lab.Space}/data"], VolumeLab.Codes(backup.Json));
        Assert.Equal(["volumes abnormal"], VolumeLab.Rows(proof));
        Assert.Equal("orders\n", kept.Out);
    }

    [Fact, Slow]
    public async Task An_unmounted_disk_is_noticed_even_if_the_directory_has_files()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("echo below >data/content; mount -t tmpfs disk data; echo orders >data/content");
        try
        {
            await lab.BackUpAsync();
        }
        finally
        {
            await lab.ShellAsync("umount data");
        }

        await lab.RunAsync(3, "dr-service backup production");
        await lab.DeleteAsync($"pv/{lab.Space}-data");
        await lab.AddAsync("data");
        await lab.RunAsync(3, "dr-service backup production");
        await lab.RunAsync(0, "dr-service prune production");
        var found = await lab.RunAsync(0, $"dr-restore get latest volumes:{lab.Space}/data@found/content");
        var restore = await lab.RestoreAsync(3, "data");

        Assert.Equal(("below\n", "orders"), (found.Out, await lab.ShellAsync("cat data/content")));
        Assert.Equal([$"{lab.Space}/data older"], VolumeLab.Rows(restore));
        Assert.Contains($"volumes.not-mounted {lab.Space}/data", VolumeLab.Codes(restore.Json));
    }

    [Fact, Slow]
    public async Task A_shared_directory_is_copied_from_any_node_and_a_move_to_another_directory_is_abnormal()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data", "ab");
        await lab.UseAsync("data");
        await lab.UseAsync("data", "b", "user-2");
        await lab.BackUpAsync();
        lab.Down.Add($"{lab.Space}-a");
        await lab.BackUpAsync();

        lab.Down.Clear();
        await lab.DeleteAsync("pod/user-2");
        await lab.ShellAsync("mv data old; mkdir data; echo new >data/content");
        var backup = await lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.abnormal {lab.Space}/data"], VolumeLab.Codes(backup.Json));
    }

    [Fact, Slow]
    public async Task A_recreated_claim_is_compared_with_its_predecessor_unless_it_may_be_empty()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        await lab.DeleteAsync("pvc/data");
        await lab.DeleteAsync($"pv/{lab.Space}-data");
        await lab.AddAsync("data");
        await lab.ShellAsync("rm data/*");

        await lab.RunAsync(3, "dr-service backup production");
        lab.Configure("mayBeEmpty: [{claim: data}]");
        await lab.BackUpAsync();
    }

    [Fact, Slow]
    public async Task A_volume_in_the_middle_of_a_restore_is_abnormal()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("mkdir data/.dr-restore-run; touch data/.dr-restore-run/staged");
        await lab.BackUpAsync();
        await lab.ShellAsync("mkdir data/.dr-before-run");

        var backup = await lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.abnormal {lab.Space}/data"], VolumeLab.Codes(backup.Json));
    }
}
