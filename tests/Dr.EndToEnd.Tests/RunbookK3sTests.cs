using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A cluster in the layout of k3s, whose SQLite database is written all the time. Stock tools take the place of kine.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class RunbookK3sTests
{
    private const string Database = "/var/lib/rancher/k3s/server/db/state.db";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_is_discovered_through_a_proxy_proven_repaired_and_rebuilt_beside_its_surviving_agent()
    {
        await using var k3s = new DistributionSite("k3s");
        var site = k3s.Site;
        await k3s.CreateAsync();
        using (await k3s.FollowInSqliteAsync())
        {
            await DiscoverThroughProxyAsync(site);
            foreach (var command in (string[])["check", "backup prod", "prove prod"])
            {
                (await site.RunAsync($"dr-service {command}")).AssertExitCode(0);
            }

            var settings = (
                await site.RunAsync("dr-restore get latest etcd:/registry/configmaps/shop/settings")
            ).AssertExitCode(0);
            Assert.Contains("point", settings.Output, StringComparison.Ordinal);
            await k3s.AssertNamespaceReturnsAsync();
        }

        var volume = await site.VolumeAsync(1);
        await site.LabAsync("wipe", "1");
        await site.LabAsync("up", "1");
        await k3s.LayoutAsync("install", "1", "server", "--disable traefik");

        await k3s.FollowAsync("rke2-or-k3s-lost", [1], [6], () => k3s.LayoutAsync("reset", "1", Database));

        await site.AssertWorkloadAnswersAsync();
        await k3s.AssertShopAsync();
        Assert.Equal(volume, await site.VolumeAsync(1));
        Assert.Equal("password-of-node6", await k3s.ReadAsync(6, "/etc/rancher/node/password"));
        Assert.Contains(
            "argv[]=/usr/local/bin/k3s server ;",
            await site.LabAsync("ssh", "1", "systemctl show -p ExecStart k3s"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "K3S_URL",
            await site.LabAsync("ssh", "6", "systemctl show -p UnsetEnvironment k3s-agent"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_stale_database_is_not_proven_and_a_rebuild_refills_a_volume_on_which_a_pod_has_started()
    {
        await using var k3s = new DistributionSite("k3s");
        var site = k3s.Site;
        await k3s.CreateAsync();
        await site.KubectlAsync("delete", "node", "node6");
        await site.LabAsync("wipe", "6");
        string[] inPod = ["kubectl", "-n", "media", "exec", "deploy/gallery", "--", "sh", "-c"];
        using (site.StartDriver())
        {
            using (await k3s.FollowInSqliteAsync())
            {
                await site.ApplyAsync("csi.yaml");
                await site.EventuallyAsync([
                    .. inPod,
                    "mkdir -p /photos/files; echo of-the-point >/photos/files/a; sync",
                ]);
                await site.ProtectAsync();
                (await site.RunAsync("dr-service prove prod")).AssertExitCode(0);
            }

            await site.KubectlAsync("create", "namespace", "late");
            (await site.RunAsync("dr-service backup prod")).AssertExitCode(0);
            Assert.Contains(
                "does not write to that file",
                (await site.RunAsync("dr-service prove prod")).AssertExitCode(4).Output,
                StringComparison.Ordinal
            );
            await k3s.LoseAsync([1], []);
        }

        Directory.Delete(site.File("storage/replicated"), recursive: true);
        (
            await site.RunAsync($"dr-restore inventory latest-proven --control-planes {KubeadmSite.Addresses(1)}")
        ).AssertExitCode(0);
        var inventory = await File.ReadAllTextAsync(site.File("inventory.yaml"), Cancellation);
        await File.WriteAllTextAsync(
            site.File("inventory.yaml"),
            inventory
                .Replace("refill: []", "refill: [replicated]", StringComparison.Ordinal)
                .Replace("reattach: []", "reattach: [external]", StringComparison.Ordinal),
            Cancellation
        );
        await site.LabAsync(
            "ssh",
            "1",
            $"mkdir -p {Path.GetDirectoryName(Database)}; echo old | tee {Database} {Database}-wal"
        );
        const string Run = "dr-restore run latest-proven --inventory inventory.yaml --yes";
        (await site.RunAsync(Run)).AssertError(1, "--in-place");
        (await site.RunAsync($"{Run} --in-place")).AssertExitCode(3);

        // The journal of a run that was killed before its preparation had ended.
        var (run, journal) = (
            site.NewestRun,
            Directory.GetFiles(site.File($"state/dr/runs/{site.NewestRun}"), "journal.jsonl").Single()
        );
        var lines = await File.ReadAllLinesAsync(journal, Cancellation);
        await File.WriteAllLinesAsync(
            journal,
            lines.Where(line => !line.Contains("distribution/prepare", StringComparison.Ordinal)),
            Cancellation
        );
        (await site.RunAsync($"dr-restore resume {run}")).AssertExitCode(3);
        Assert.Equal("old\nold", await k3s.ReadAsync(1, $"/var/lib/rancher/k3s/server/db.before-{run}/*"));

        await k3s.LayoutAsync("reset", "1", Database);
        using var driver = site.StartDriver();
        await site.EventuallyAsync([.. inPod, "grep empty /photos/log"]);
        (await site.RunAsync($"dr-restore resume {run}")).AssertExitCode(0);
        Assert.Equal("of-the-point", await site.LabAsync([.. inPod, "cat /photos/files/a"]));
        (await site.RunAsync($"dr-restore resume {run}")).AssertExitCode(0);
    }

    // kubectl's proxy has the path of Rancher's, and ends with this method.
    private static async Task DiscoverThroughProxyAsync(KubeadmSite site)
    {
        const string Prefix = "/k8s/clusters/c-lab/";
        using var proxy = RunningProgram.Start(
            site.Call("dr-restore") with
            {
                Program = StockTools.Kubectl,
                Arguments = ["--kubeconfig=admin.conf", "proxy", $"--api-prefix={Prefix}"],
            }
        );
        await site.EventuallyAsync("exec", "curl", "-fsS", $"http://127.0.0.1:8001{Prefix}version");
        await File.WriteAllTextAsync(
            site.File("rancher.conf"),
            $"current-context: c\ncontexts: [{{name: c, context: {{cluster: c, user: u}}}}]\nclusters: [{{name: c, cluster: {{server: 'http://127.0.0.1:8001{Prefix}'}}}}]\nusers: [{{name: u, user: {{token: kubeconfig-u}}}}]\n",
            Cancellation
        );
        File.SetUnixFileMode(site.File("rancher.conf"), UnixFileMode.UserRead);
        (
            await site.RunAsync(
                $"dr-service init --discover --kubeconfig rancher.conf --name prod --store-directory {site.File("backups")} --to dr.yaml --yes"
            )
        ).AssertExitCode(0);
    }
}
