using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Clusters with an external etcd, or with an older kubeadm.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class KubeadmLayoutTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task Four_commands_rebuild_a_cluster_with_an_external_etcd_and_it_can_be_rolled_back()
    {
        const string Run = "dr-restore run latest --inventory new.yaml --yes --json";
        var inventory = $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(7)} --to new.yaml";
        await _site.CreateAsync("1", "--external-etcd");
        await _site.ProtectAsync();
        var authorityKey = await _site.LabAsync("ssh", "9", "sha256sum /etc/ssl/etcd/ssl/ca-key.pem");
        await _site.LoseAsync(7, 10, 11);
        await _site.LabAsync("install-etcd", "7", "10", "11");

        (await _site.RunAsync(inventory)).AssertError(2, "--etcd");
        (await _site.RunAsync($"{inventory} --etcd {KubeadmSite.Addresses(7, 10, 11)}")).AssertExitCode(0);
        var report = (await _site.RunAsync(Run)).AssertExitCode(0).Json;

        Assert.Equal(3, (int)report["etcd"]!["healthy"]!);
        Assert.Equal("node7", await _site.NodesAsync());
        Assert.Equal(authorityKey, await _site.LabAsync("ssh", "7", "sha256sum /etc/ssl/etcd/ssl/ca-key.pem"));
        await _site.AssertWorkloadAnswersAsync();

        await _site.KubectlAsync("create", "configmap", "later");
        await _site.LabAsync("up", "8");
        await _site.LabAsync("join", "8");
        await _site.EventuallyAsync("kubectl", "get", "node", "node8");
        var rollback = (await _site.RunAsync($"{Run} --in-place")).AssertExitCode(3).Json;
        Assert.Equal(["kubeadm.node-disconnected node8"], RebuildReport.Problems(rollback));
        await _site.LabAsync("off", "10");

        Assert.Equal("", await _site.EventuallyAsync("kubectl", "get", "configmap", "later", "--ignore-not-found"));
    }

    [Fact]
    public async Task A_rehearsal_on_Kubernetes_1_29_reaches_only_the_addresses_that_the_inventory_allows()
    {
        await _site.CreateAsync("1", "--old", "--webhook");
        await _site.ProtectAsync();
        await _site.LoseAsync(7, 8, 9, 10);
        (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(7)} --workers {KubeadmSite.Addresses(8)} --to new.yaml"
            )
        ).AssertExitCode(0);
        await File.AppendAllTextAsync(
            _site.File("new.yaml"),
            $"  rehearsalEgress: [{KubeadmSite.Addresses(10)}]\n",
            TestContext.Current.CancellationToken
        );
        const string Run = "dr-restore run latest --inventory new.yaml --rehearsal --yes";
        await _site.LabAsync("ssh", "8", "mv /usr/sbin/iptables /root");
        (await _site.RunAsync(Run)).AssertError(1, "rehearsal.not-isolated");
        await _site.LabAsync("ssh", "8", "mv /root/iptables /usr/sbin");
        // The first packet that conntrack sees of this session is one that the machine sends.
        var session = _site.LabAsync(
            "ssh",
            "7",
            "sleep 1; iptables -t mangle -A PREROUTING -m conntrack --ctstate INVALID; echo; until systemctl -q is-active dr-rehearsal; do sleep 1; done; echo open"
        );

        (await _site.RunAsync(Run)).AssertExitCode(0);

        Assert.Equal("open", await session.WaitAsync(Waiting.WaitTimeout, TestContext.Current.CancellationToken));
        Assert.Equal(
            "v1.29.4 v1.29.4",
            await _site.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}")
        );
        await _site.AssertWorkloadAnswersAsync();
        Assert.Equal("10.78.0.20", await ReachedAsync());
        await _site.LabAsync("off", "7", "8");
        await _site.LabAsync("up", "7", "8");
        Assert.Equal("10.78.0.20", await ReachedAsync());
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    // Machines 9 and 10 are not in the inventory.
    private Task<string> ReachedAsync() =>
        _site.EventuallyAsync(
            "ssh",
            "8",
            "for address in 10.78.0.19 10.78.0.20; do ! timeout 3 bash -c \": </dev/tcp/$address/22\" || echo $address; done"
        );
}
