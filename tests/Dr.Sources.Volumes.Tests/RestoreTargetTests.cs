using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class RestoreTargetTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_directory_that_another_volume_or_a_mount_uses_is_refused_and_an_unrelated_dead_node_is_ignored()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data", "b");
        var captured = await lab.DigestAsync("data");
        await lab.BackUpAsync();
        await lab.ShellAsync(
            "mkdir data/inner elsewhere; ln -s data link; sed -i 's/address: 127.0.0.1,/& kind: ssh, ssh: {port: 1},/' inventory.yaml"
        );
        var current = await lab.DigestAsync("data");

        foreach (var path in (string[])[lab.PathOf("data"), lab.PathOf("link/inner"), lab.Programs.Folder])
        {
            await lab.AddAsync("other", "c", $"local: {{path: {path}}}");
            Assert.Contains($"{lab.Space}/other", $"{await lab.RestoreAsync(1, "data")}", StringComparison.Ordinal);
            await lab.DeleteAsync($"pv/{lab.Space}-other");
        }
        foreach (var (from, to) in new[] { ("elsewhere", "data/inner"), ("data", "elsewhere") })
        {
            await lab.ShellAsync($"mount --bind {from} {to}");
            try
            {
                Assert.Contains(lab.PathOf(to), $"{await lab.RestoreAsync(1, "data")}", StringComparison.Ordinal);
            }
            finally
            {
                await lab.ShellAsync($"umount {to}");
            }
        }

        Assert.Equal(current, await lab.DigestAsync("data"));
        await lab.RestoreAsync(0, "data");
        Assert.Equal(captured, await lab.DigestAsync("data"));
    }

    [Fact, Slow]
    public async Task A_released_volume_is_restored_and_those_without_a_place_or_a_snapshot_are_reported()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        foreach (var claim in (string[])["deleted", "released", "uncopied"])
        {
            await lab.AddAsync(claim);
        }
        await lab.ShellAsync("rm -r uncopied");
        var captured = await lab.DigestAsync("released");
        await lab.RunAsync(3, "dr-service backup production");
        await lab.DeleteAsync($"pv/{lab.Space}-deleted");
        await lab.DeleteAsync("pvc/released");
        lab.Change("released");

        var run = await lab.RunAsync(3, "dr-restore run latest --inventory inventory.yaml --yes --json");

        Assert.Equal(
            [$"{lab.Space}/released reached", $"{lab.Space}/deleted notRestored", $"{lab.Space}/uncopied notRestored"],
            VolumeLab.Rows(run)
        );
        Assert.Equal(captured, await lab.DigestAsync("released"));
    }

    [Theory, Slow]
    [InlineData("skip", "objects.claim-empty")]
    [InlineData("keep", "objects.claim-unbound")]
    public async Task A_claim_without_its_files_or_its_volume_is_not_restored(string mode, string code)
    {
        using var lab = await VolumeLab.StartAsync(servers);
        var kubeconfig = (await servers.GetAsync()).Kubeconfig;
        lab.Programs.Reconfigure("    volumes:", $"    objects: {{kubeconfig: {kubeconfig}}}\n    volumes:");
        lab.Programs.Write(
            "objects.yaml",
            $"cluster: production\nobjects: {{kubeconfig: {kubeconfig}, volumes: {mode}}}\n"
        );
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        await lab.DeleteAsync("pvc/data");
        await lab.DeleteAsync($"pv/{lab.Space}-data");

        var run = await lab.RunAsync(
            3,
            $"dr-restore run latest --inventory objects.yaml --select namespace/{lab.Space} --yes --json"
        );

        var finding = Assert.Single(run.Json["findings"]!.AsArray(), finding => $"{finding!["code"]}" == code);
        Assert.Equal(["objects reached", $"{finding!["subject"]} notRestored"], VolumeLab.Rows(run));
    }
}
