using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class AbnormalStateTests(SharedApiServer servers)
{
    [Theory]
    [InlineData("volumes:SPACE/dta", "volumes:SPACE/data")]
    [InlineData("volumes:", "volumes:SPACE/data")]
    [InlineData("volume", "volumes, store")]
    [InlineData("mysql", "volumes, store")]
    [InlineData("etcd:data", "volumes, store")]
    public async Task Accepting_an_unknown_name_is_refused_before_the_backup(string name, string valid)
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");

        var refused = await fixture.RunAsync(2, $"dr-service backup production --accept {InSpace(name)}");

        Assert.Contains(InSpace(valid), refused.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(fixture.Stored));

        string InSpace(string text) => text.Replace("SPACE", fixture.Space, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task An_unmounted_disk_is_noticed_even_if_the_directory_has_files()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo below >data/content; mount -t tmpfs disk data; echo orders >data/content");
        try
        {
            await fixture.BackUpAsync();
        }
        finally
        {
            await fixture.ShellAsync("umount data");
        }

        await fixture.RunAsync(3, "dr-service backup production");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.AddAsync("data");
        await fixture.RunAsync(3, "dr-service backup production");
        await fixture.RunAsync(0, "dr-service prune production");
        var found = await fixture.RunAsync(0, $"dr-restore get latest volumes:{fixture.Space}/data@found/content");
        var restore = await fixture.RestoreAsync(3, "data");

        Assert.Equal(("below\n", "orders"), (found.Out, await fixture.ShellAsync("cat data/content")));
        Assert.Equal([$"{fixture.Space}/data older"], VolumeFixture.Rows(restore));
        Assert.Contains($"volumes.not-mounted {fixture.Space}/data", VolumeFixture.Codes(restore.Json));
        Assert.Matches(
            $@" older +pvc/{fixture.Space}/data, as of .*volumes\.partial",
            (await fixture.RunAsync(3, $"dr-restore resume {restore.Json["run"]}")).Out.ReplaceLineEndings(" ")
        );
    }

    [Fact, Slow]
    public async Task A_shared_directory_is_copied_from_any_node_and_a_move_to_another_directory_is_abnormal()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data", "ab");
        await fixture.UseAsync("data");
        await fixture.UseAsync("data", "b", "user-2");
        await fixture.BackUpAsync();
        fixture.Down.Add($"{fixture.Space}-a");
        await fixture.BackUpAsync();

        fixture.Down.Clear();
        await fixture.DeleteAsync("pod/user-2");
        await fixture.ShellAsync("mv data old; mkdir data; echo new >data/content");
        var backup = await fixture.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.abnormal {fixture.Space}/data"], VolumeFixture.Codes(backup.Json));
    }

    [Fact, Slow]
    public async Task A_recreated_claim_is_compared_with_its_predecessor_unless_it_may_be_empty()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.DeleteAsync("pvc/data");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.AddAsync("data");
        await fixture.ShellAsync("rm data/*");

        await fixture.RunAsync(3, "dr-service backup production");
        fixture.Configure("mayBeEmpty: [{claim: data}]");
        await fixture.BackUpAsync();
    }

    [Fact, Slow]
    public async Task A_volume_in_the_middle_of_a_restore_is_abnormal()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("mkdir data/.dr-restore-run; touch data/.dr-restore-run/staged");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("mkdir data/.dr-before-run");

        var backup = await fixture.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.abnormal {fixture.Space}/data"], VolumeFixture.Codes(backup.Json));
    }
}
