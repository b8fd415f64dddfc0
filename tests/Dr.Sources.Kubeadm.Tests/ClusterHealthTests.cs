using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Verification;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Tests;

/// <summary>After a restore, every status in the cluster says what it said at backup time.</summary>
public sealed class ClusterHealthTests
{
    private const string Web = "Deployment/shop/web";
    private static readonly DateTimeOffset s_restore = DateTimeOffset.UnixEpoch.AddDays(1);

    [Theory]
    [InlineData("new", true, 1, new string[0])]
    [InlineData("new", true, -1, new[] { "kubeadm.workload-not-ready" })]
    [InlineData("survivor", true, -1, new string[0])]
    [InlineData("survivor", false, -1, new[] { "kubeadm.node-not-ready", "kubeadm.workload-not-ready" })]
    public void A_ready_status_counts_only_with_a_heartbeat_and_on_a_new_machine_only_after_a_start(
        string node,
        bool hasHeartbeat,
        int startedMinutesLater,
        string[] codes
    )
    {
        var health = new ClusterHealth(
            new ExpectedCluster([], [], [Web], ["new"], s_restore, ChecksAllNodes: true),
            new Dictionary<string, string?> { [node] = null },
            new HashSet<string>(hasHeartbeat ? [node] : []),
            [new PodState("shop", "web-1", node, Web, false, s_restore.AddMinutes(startedMinutesLater), null, false)],
            [new Workload(Web, Desired: 1, Ready: 1)]
        );

        Assert.Equal(codes, health.Findings("read its log").Select(finding => finding.Code));
    }

    [Fact]
    public void A_workload_without_pods_gets_the_reason_of_its_controller()
    {
        var health = new ClusterHealth(
            new ExpectedCluster([], [], [Web], [], s_restore, ChecksAllNodes: true),
            new Dictionary<string, string?>(),
            new HashSet<string>(),
            [],
            [new Workload(Web, Desired: 1, Ready: 1)]
        )
        {
            Blocked = new Dictionary<string, string> { [Web] = "exceeded quota: pods" },
        };

        Assert.EndsWith(
            "exceeded quota: pods",
            Assert.Single(health.Findings("read its log")).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_control_plane_pod_that_is_missing_stale_or_failing_is_reported()
    {
        var health = new ClusterHealth(
            new ExpectedCluster(["a"], ["a"], [], [], s_restore, ChecksAllNodes: true)
            {
                Components = StaticPod.Components,
            },
            new Dictionary<string, string?> { ["a"] = null },
            new HashSet<string> { "a" },
            [Pod("etcd-a", 1, "CrashLoopBackOff"), Pod("kube-apiserver-a", 1, null), Pod("kube-scheduler-a", -1, null)],
            []
        );

        Assert.Equal(
            ["etcd-a", "kube-controller-manager-a", "kube-scheduler-a"],
            health.Findings("read its log").Select(finding => finding.Subject)
        );
        Assert.False(health.IsStuck);

        static PodState Pod(string name, int minutes, string? problem) =>
            new("kube-system", name, "a", null, false, s_restore.AddMinutes(minutes), problem, false);
    }
}
