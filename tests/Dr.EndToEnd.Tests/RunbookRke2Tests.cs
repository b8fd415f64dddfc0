using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A cluster in the layout of RKE2, with encrypted Secrets, is lost. Stock tools take the place of the reset.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class RunbookRke2Tests(RunbookRke2Tests.LostCluster lost) : IClassFixture<RunbookRke2Tests.LostCluster>
{
    private const string Config = "/etc/rancher/rke2";

    [Fact]
    public async Task The_runbook_rebuilds_it_on_other_machines()
    {
        var rke2 = await lost.OnEmptyAsync([7], [8]);
        var site = rke2.Site;

        await rke2.FollowAsync(
            "rke2-or-k3s-lost",
            [7],
            [8],
            async () =>
            {
                await rke2.LayoutAsync("reset", "7", $"/var/lib/dr/.dr/{site.NewestRun}.db");
                await rke2.LayoutAsync("join", "8", "agent");
            }
        );

        await site.AssertWorkloadAnswersAsync();
        await rke2.AssertShopAsync();
        Assert.Equal(lost.Volume, await site.VolumeAsync(7));
        Assert.Equal("node7 node8", await site.NodesAsync());
        Assert.Equal(
            "node/node7",
            await site.KubectlAsync("get", "nodes", "-l", "example.org/tier=gold", "-o", "name")
        );
        Assert.Equal(
            "# Site settings\nnode-ip: 10.78.0.17\nkube-apiserver-arg:\n- audit-policy-file=/etc/audit/policy.yaml",
            await rke2.ReadAsync(7, $"{Config}/config.yaml")
        );
        Assert.Contains(
            "node-label: \"example.org/from=unit\"",
            await rke2.ReadAsync(7, $"{Config}/config.yaml.d/zz-*"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "server: \"https://10.78.0.17:9345\"",
            await rke2.ReadAsync(8, $"{Config}/config.yaml.d/zz-*"),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "kind: Policy\ntls-san+: [cp.lab]",
            await rke2.ReadAsync(7, $"/etc/audit/policy.yaml {Config}/config.yaml.d/10-*")
        );
        Assert.Equal("HTTP_PROXY=\"http://proxy.lab:3128\"", await rke2.ReadAsync(8, "/etc/default/rke2-agent"));
        Assert.Contains("mirror.lab", await rke2.ReadAsync(8, $"{Config}/registries.yaml"), StringComparison.Ordinal);
        Assert.Equal(
            "own.yaml",
            await site.LabAsync("ssh", "7", "ls /var/lib/rancher/rke2/server/manifests; find /var/lib/dr/.dr -type f")
        );
    }

    [Fact]
    public async Task A_rebuild_verifies_only_with_the_snapshot_of_the_point_and_all_its_members()
    {
        var rke2 = await lost.OnEmptyAsync([1, 2], []);
        var site = rke2.Site;
        (
            await site.RunAsync(
                $"dr-restore inventory latest-proven --control-planes {KubeadmSite.Addresses(1, 2)} --to same.yaml"
            )
        ).AssertExitCode(0);
        await File.AppendAllTextAsync(
            site.File("same.yaml"),
            "  readyTimeout: 45s\n",
            TestContext.Current.CancellationToken
        );
        var paused = (await site.RunAsync("dr-restore run latest-proven --inventory same.yaml --yes --json"))
            .AssertExitCode(3)
            .Json;
        var (resume, staged) = ($"dr-restore resume {paused["run"]}", $"/var/lib/dr/.dr/{paused["run"]}.db");
        Assert.Equal(["node1", "node2"], paused["tasks"]!.AsArray().Select(task => $"{task!["host"]}"));
        Assert.Contains(
            $"--cluster-reset-restore-path={staged} ",
            $"{paused["tasks"]![0]!["commands"]![0]}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            "distribution.other-version",
            paused["findings"]!.AsArray().Select(finding => $"{finding!["code"]}")
        );
        Assert.Equal("password-of-node1", await rke2.ReadAsync(1, "/etc/rancher/node/password"));
        Assert.NotNull((await site.RunAsync($"{resume} --json")).AssertExitCode(3).Json["paused"]);

        await rke2.LayoutAsync("reset", "1");
        (await site.RunAsync(resume)).AssertError(1, "the reset was skipped");
        foreach (var other in (string[])["older", "newer"])
        {
            await rke2.LayoutAsync("stop", "1");
            await site.LabAsync(
                "exec",
                "scp",
                site.File($"{other}/etcd/snapshot.db"),
                "root@10.78.0.11:/root/other.db"
            );
            await rke2.LayoutAsync("reset", "1", "/root/other.db");
            (await site.RunAsync(resume)).AssertError(1, "another datastore");
        }

        await rke2.LayoutAsync("stop", "1");
        await rke2.LayoutAsync("reset", "1", staged);
        var incomplete = (await site.RunAsync($"{resume} --json")).AssertExitCode(3).Json;
        Assert.Contains(
            "distribution.member-missing node2",
            incomplete["findings"]!.AsArray().Select(finding => $"{finding!["code"]} {finding["subject"]}")
        );

        await rke2.LayoutAsync("join", "2", "server");
        await site.KubectlAsync(
            "wait",
            "-n",
            "kube-system",
            "pods",
            "-l",
            "tier=control-plane",
            "--for=condition=Ready",
            "--timeout=180s"
        );
        var report = (await site.RunAsync($"{resume} --json")).AssertExitCode(0).Json;
        Assert.Equal(2, (int)report["distribution"]!["members"]!["ready"]!);
        await site.AssertWorkloadAnswersAsync();
        await rke2.AssertShopAsync();
        (await site.RunAsync("dr-restore run latest-proven --inventory same.yaml --in-place --yes")).AssertError(
            1,
            "rke2-killall.sh"
        );
    }

    /// <summary>The cluster is built and protected once. The folders <c>older</c> and <c>newer</c> hold the snapshots of other points.</summary>
    public sealed class LostCluster : IAsyncDisposable
    {
        private readonly DistributionSite _rke2 = new("rke2");
        private Task? _protected;

        internal string Volume { get; private set; } = "";

        internal async Task<DistributionSite> OnEmptyAsync(int[] servers, int[] agents)
        {
            await (_protected ??= ProtectAsync());
            await _rke2.LoseAsync(servers, agents);
            return _rke2;
        }

        public ValueTask DisposeAsync() => _rke2.DisposeAsync();

        private async Task ProtectAsync()
        {
            var site = _rke2.Site;
            await _rke2.CreateAsync();
            await site.ProtectAsync();
            await _rke2.AssertNamespaceReturnsAsync();
            await SaveOtherAsync("older");
            await SetModeAsync("point");
            (await site.RunAsync("dr-service backup prod")).AssertExitCode(0);
            using (await site.FollowAsync())
            {
                Volume = await site.VolumeAsync(1);
            }

            // The nightly proof must work while the recovery identity is in the safe.
            File.Move(site.File("keys/recovery.age"), site.File("safe.age"));
            var proof = (await site.RunAsync("dr-service prove prod --json")).AssertExitCode(0);
            Assert.DoesNotContain("proof.secrets-locked", proof.Output, StringComparison.Ordinal);
            File.Move(site.File("safe.age"), site.File("keys/recovery.age"));
            var newer = await SaveOtherAsync("newer");
            Directory.Delete(site.File($"backups/prod/points/{newer}"), recursive: true);
        }

        private async Task<string> SaveOtherAsync(string name)
        {
            await SetModeAsync(name);
            (await _rke2.Site.RunAsync("dr-service backup prod")).AssertExitCode(0);
            (await _rke2.Site.RunAsync($"dr-restore fetch latest --to {name}")).AssertExitCode(0);
            return Path.GetFileName(
                Directory.GetDirectories(_rke2.Site.File("backups/prod/points")).Max(StringComparer.Ordinal)
            )!;
        }

        private Task<string> SetModeAsync(string mode) =>
            _rke2.Site.KubectlAsync("-n", "shop", "patch", "configmap", "settings", "-p", $"data: {{mode: {mode}}}");
    }
}
