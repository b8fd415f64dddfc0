using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests;

/// <summary>Five control planes and a worker, with encrypted Secrets, are lost.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class RunbookKubeadmTests(RunbookKubeadmTests.LostCluster lost)
    : IClassFixture<RunbookKubeadmTests.LostCluster>
{
    private const string Page = "kubeadm-cluster-lost";
    private static readonly string[] s_machines = ["1", "2", "3", "4", "5", "6"];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_runbook_rebuilds_it_on_empty_machines_and_it_survives_a_reboot_of_all()
    {
        var site = await lost.OnEmptyAsync(1, 2, 3, 4, 5, 6);
        var variables = site.Environment;
        (variables["CONTROL_PLANES"], variables["WORKERS"]) = (
            KubeadmSite.Addresses(1, 2, 3, 4, 5),
            KubeadmSite.Addresses(6)
        );
        using var shell = new PageShell(site.Folder, variables);

        await PageRun.FollowAsync(
            Page,
            RunbookPage.Read(Path.Combine(Workstation.Pages, $"{Page}.md")).Steps,
            shell,
            Cancellation
        );
        await site.AssertWorkloadAnswersAsync();
        await site.LabAsync(["off", .. s_machines]);
        await site.LabAsync(["up", .. s_machines]);

        foreach (var machine in s_machines[..5])
        {
            await site.EventuallyAsync(
                "ssh",
                machine,
                "kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://$(hostname):6443 get --raw /readyz"
            );
        }

        Assert.EndsWith(" lab-word", await site.EventuallyAsync("check"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_is_rebuilt_with_other_names_and_addresses_although_the_run_is_killed_twice()
    {
        var site = await lost.OnEmptyAsync(11, 12, 13, 14, 15, 16);
        (
            await site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(11, 12, 13, 14, 15)} --workers {KubeadmSite.Addresses(16)} --to moved.yaml"
            )
        ).AssertExitCode(0);

        await site.KillAfterAsync("dr-restore run latest --inventory moved.yaml --yes", "etcd/restore@");
        var resume = $"dr-restore resume {site.NewestRun} --json";
        await site.KillAfterAsync(resume, "kubeadm/join@");
        var report = (await site.RunAsync(resume)).AssertExitCode(0).Json;

        Assert.Empty(RebuildReport.Problems(report));
        Assert.Equal(lost.Volume, await site.VolumeAsync(11));
        Assert.Equal(
            (5, 20),
            ((int)report["etcd"]!["healthy"]!, (int)report["kubeadm"]!["controlPlanePods"]!["ready"]!)
        );
        Assert.Equal("node11 node12 node13 node14 node15 node16", await site.NodesAsync());
        await site.AssertWorkloadAnswersAsync();
    }

    /// <summary>The cluster is built, backed up and proven once.</summary>
    public sealed class LostCluster : IAsyncDisposable
    {
        private readonly KubeadmSite _site = new();
        private Task? _protected;

        internal string Volume { get; private set; } = "";

        internal async Task<KubeadmSite> OnEmptyAsync(params int[] machines)
        {
            await (_protected ??= ProtectAsync());
            await _site.LoseAsync(machines);
            return _site;
        }

        public ValueTask DisposeAsync() => _site.DisposeAsync();

        private async Task ProtectAsync()
        {
            await _site.CreateAsync("5", "--encrypt");
            await _site.ProtectAsync();
            using (await _site.FollowAsync())
            {
                Volume = await _site.VolumeAsync(1);
                await _site.LabAsync(["wipe", .. s_machines]);
            }

            // The nightly proof must work while the recovery identity is in the safe.
            File.Move(_site.File("keys/recovery.age"), _site.File("safe.age"));
            (await _site.RunAsync("dr-service prove prod")).AssertExitCode(0);
            File.Move(_site.File("safe.age"), _site.File("keys/recovery.age"));
        }
    }
}
