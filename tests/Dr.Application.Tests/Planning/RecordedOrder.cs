using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Kubeadm.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Planning;

/// <summary>The order between the steps of different parts, pair by pair. The barriers must keep every one of these constraints.</summary>
internal static class RecordedOrder
{
    // why: each line means "this action waits for that one"; a line about a part that the run does not have is ignored
    private static readonly (string Action, string WaitsFor)[] s_rules =
    [
        // a rehearsal changes nothing, and claims no host, before its isolation from the real cluster is verified
        (HostSteps.Claim, RehearsalSteps.Preflight),
        (MySqlSteps.Schema, RehearsalSteps.Preflight),
        (MySqlSteps.Replay, RehearsalSteps.Preflight),
        (ObjectsSteps.Stage, RehearsalSteps.Preflight),
        // nothing is stopped before every part has passed its preflight
        (ServicesSteps.Stop, EtcdSteps.Preflight),
        (ServicesSteps.Stop, KeysSteps.Open),
        (ServicesSteps.Stop, HostSteps.Claim),
        (ServicesSteps.Stop, EtcdSteps.Stage),
        // an API server or a Rancher that keeps running would write into what is being replaced
        (EtcdSteps.Fence, ServicesSteps.Stop),
        (MySqlSteps.Schema, ServicesSteps.Stop),
        (MySqlSteps.Replay, ServicesSteps.Stop),
        // and a run that fails to claim its hosts has changed nothing
        (MySqlSteps.Schema, HostSteps.Claim),
        (MySqlSteps.Replay, HostSteps.Claim),
        (ObjectsSteps.Types, HostSteps.Claim),
        // files of a running service are not changed under it, and members need their certificates
        (KeysSteps.Place, HostSteps.Claim),
        (KeysSteps.Place, EtcdSteps.Fence),
        (KeysSteps.Place, ServicesSteps.Stop),
        (EtcdSteps.Start, KeysSteps.Place),
        // stand-ins take the ports of stopped services, and release them before those services start
        (LoadBalancerPlanner.Verify, EtcdSteps.Preflight),
        (LoadBalancerPlanner.Verify, HostSteps.Claim),
        (LoadBalancerPlanner.Verify, ServicesSteps.Stop),
        (LoadBalancerPlanner.Verify, KeysSteps.Place),
        (ServicesSteps.Start, LoadBalancerPlanner.Verify),
        (EtcdSteps.Release, LoadBalancerPlanner.Verify),
        // a service starts only after its keys and data are in place; for Rancher, that is the database
        (ServicesSteps.Start, KeysSteps.Place),
        (ServicesSteps.Start, EtcdSteps.Verify),
        (ServicesSteps.Start, EtcdSteps.V2Keys),
        (ServicesSteps.Start, MySqlSteps.Activate),
        // the hosts stay claimed until everything runs: they keep the copy from which another machine can resume
        (EtcdSteps.Release, ServicesSteps.Start),
        (EtcdSteps.Release, KeysSteps.Place),
        (EtcdSteps.Release, MySqlSteps.Activate),
        (HostSteps.Release, HostSteps.Claim),
        (HostSteps.Release, ServicesSteps.Start),
        (HostSteps.Release, KeysSteps.Place),
        (HostSteps.Release, MySqlSteps.Activate),
        (HostSteps.Release, ObjectsSteps.Release),
        (HostSteps.Release, LoadBalancerPlanner.Verify),
        // and only a run that can succeed claims them
        (HostSteps.Claim, KeysSteps.Open),
        (HostSteps.Claim, ServicesSteps.Preflight),
        (HostSteps.Claim, MySqlSteps.Preflight),
        // kubeadm: the old control plane is stopped only when the tools work, and files change only after it has stopped
        (HostSteps.Claim, KubeadmSteps.Preflight),
        (KubeadmSteps.Tools, HostSteps.Claim),
        (EtcdSteps.Fence, KubeadmSteps.Tools),
        (KubeadmSteps.Prepare, EtcdSteps.Fence),
        (KubeadmSteps.Prepare, MemberSteps.Fence),
        (KubeadmSteps.Prepare, KeysSteps.Place),
        (EtcdSteps.Start, KubeadmSteps.Prepare),
        (MemberSteps.Remove, KubeadmSteps.Prepare),
        // API servers write only to an etcd that was verified
        (KubeadmSteps.ControlPlane, EtcdSteps.Verify),
        (KubeadmSteps.ControlPlane, MemberSteps.Verify),
        (EtcdSteps.Release, KubeadmSteps.Verify),
        (HostSteps.Release, KubeadmSteps.Verify),
    ];

    public static IEnumerable<string> WaitedForBy(RestorePlan plan, RestoreStep step) =>
        s_rules
            .Where(rule => rule.Action == step.Action)
            .SelectMany(rule => plan.Steps.Where(other => other.Action == rule.WaitsFor))
            .Where(other => Concerns(plan.Inventory, step, other))
            .Select(other => other.Id);

    // why: Kubernetes is needed first, and needs no row of Rancher's database. Nor does all of it wait for the load balancer proof,
    // which stops one backend at a time: only services started on the machines involved can disturb that proof
    private static bool Concerns(Inventory inventory, RestoreStep step, RestoreStep other) =>
        (step.Action, other.Action) switch
        {
            (ServicesSteps.Start, MySqlSteps.Activate) => ServicesSteps.StartsRancher(step),
            (ServicesSteps.Start, LoadBalancerPlanner.Verify) => LoadBalancerPlanner.IsOn(step.Host!, inventory),
            _ => true,
        };
}
