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
            TestContext.Current.CancellationToken
        );
        File.SetUnixFileMode(site.File("rancher.conf"), UnixFileMode.UserRead);
        (
            await site.RunAsync(
                $"dr-service init --discover --kubeconfig rancher.conf --name prod --store-directory {site.File("backups")} --to dr.yaml --yes"
            )
        ).AssertExitCode(0);
    }
}
