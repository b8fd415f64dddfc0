using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Recovery;

internal static class ReadyTimeout
{
    /// <summary>A static pod needs longer than a unit: the kubelet starts first, and may have to pull the sandbox image.</summary>
    public static TimeSpan ReadyWithinFor(this RestoreSetup setup, RestorePlan plan) =>
        (plan.Inventory.Etcd?.Runtime is not null ? 3 * setup.ReadyWithin : setup.ReadyWithin)
        + (plan.Inventory.Etcd?.ElectionDelay ?? TimeSpan.Zero);
}
