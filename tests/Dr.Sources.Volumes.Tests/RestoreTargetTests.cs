using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class RestoreTargetTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_directory_that_another_volume_or_a_mount_uses_is_refused_and_an_unrelated_dead_node_is_ignored()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data", "b");
        var captured = await fixture.DigestAsync("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync(
            "mkdir data/inner elsewhere; ln -s data link; sed -i 's/address: 127.0.0.1,/& kind: ssh, ssh: {port: 1},/' inventory.yaml"
        );
        var current = await fixture.DigestAsync("data");

        foreach (var path in (string[])[fixture.PathOf("data"), fixture.PathOf("link/inner"), fixture.Programs.Folder])
        {
            await fixture.AddAsync("other", "c", $"local: {{path: {path}}}");
            Assert.Contains(
                $"{fixture.Space}/other",
                $"{await fixture.RestoreAsync(1, "data")}",
                StringComparison.Ordinal
            );
            await fixture.DeleteAsync($"pv/{fixture.Space}-other");
        }
        foreach (var (from, to) in new[] { ("elsewhere", "data/inner"), ("data", "elsewhere") })
        {
            await fixture.ShellAsync($"mount --bind {from} {to}");
            try
            {
                Assert.Contains(
                    fixture.PathOf(to),
                    $"{await fixture.RestoreAsync(1, "data")}",
                    StringComparison.Ordinal
                );
            }
            finally
            {
                await fixture.ShellAsync($"umount {to}");
            }
        }

        Assert.Equal(current, await fixture.DigestAsync("data"));
        await fixture.RestoreAsync(0, "data");
        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }

    [Fact, Slow]
    public async Task A_released_volume_is_restored_and_those_without_a_place_or_a_snapshot_are_reported()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        foreach (var claim in (string[])["deleted", "released", "uncopied"])
        {
            await fixture.AddAsync(claim);
        }
        await fixture.ShellAsync("rm -r uncopied");
        var captured = await fixture.DigestAsync("released");
        await fixture.RunAsync(3, "dr-service backup production");
        await fixture.DeleteAsync($"pv/{fixture.Space}-deleted");
        await fixture.DeleteAsync("pvc/released");
        fixture.Change("released");

        var run = await fixture.RunAsync(3, "dr-restore run latest --inventory inventory.yaml --yes --json");

        Assert.Equal(
            [
                $"{fixture.Space}/released reached",
                $"{fixture.Space}/deleted notRestored",
                $"{fixture.Space}/uncopied notRestored",
            ],
            VolumeFixture.Rows(run)
        );
        Assert.Equal(captured, await fixture.DigestAsync("released"));
    }

    [Theory, Slow]
    [InlineData("skip", "objects.claim-empty")]
    [InlineData("keep", "objects.claim-unbound")]
    public async Task A_claim_without_its_files_or_its_volume_is_not_restored(string mode, string code)
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        var kubeconfig = (await servers.GetAsync()).Kubeconfig;
        fixture.Programs.Reconfigure("    volumes:", $"    objects: {{kubeconfig: {kubeconfig}}}\n    volumes:");
        fixture.Programs.Write(
            "objects.yaml",
            $"cluster: production\nobjects: {{kubeconfig: {kubeconfig}, volumes: {mode}}}\n"
        );
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.DeleteAsync("pvc/data");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");

        var run = await fixture.RunAsync(
            3,
            $"dr-restore run latest --inventory objects.yaml --select namespace/{fixture.Space} --yes --json"
        );

        var finding = Assert.Single(run.Json["findings"]!.AsArray(), finding => $"{finding!["code"]}" == code);
        Assert.Equal(["objects reached", $"{finding!["subject"]} notRestored"], VolumeFixture.Rows(run));
    }

    [Fact, Slow]
    public async Task A_released_volume_that_has_a_claim_again_is_restored_by_its_name_while_no_pod_uses_it()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        var volume = $"{fixture.Space}-data";
        fixture.Programs.Reconfigure("include: [", $"include: [{{volume: {volume}}}, ");
        await fixture.AddAsync("data");
        await fixture.DeleteAsync("pvc/data");
        var captured = await fixture.DigestAsync("data");
        await fixture.BackUpAsync();
        await fixture.AddAsync("data");
        await fixture.UseAsync("data");
        const string Run = "dr-restore run latest --inventory inventory.yaml --only volumes --yes";

        Assert.Contains(
            "used by the pod",
            $"{await fixture.RunAsync(1, $"{Run} --select pv/{volume}")}",
            StringComparison.Ordinal
        );
        await fixture.DeleteAsync("pod/user");
        Assert.Contains(
            $"--select PersistentVolume/{volume}",
            $"{await fixture.RunAsync(1, Run)}",
            StringComparison.Ordinal
        );
        await fixture.RunAsync(0, $"{Run} --select pv/{volume}");

        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }
}
