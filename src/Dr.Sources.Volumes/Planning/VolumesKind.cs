using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Where a run puts the files of volumes. Each kind has its own planner.</summary>
internal enum VolumesKind
{
    /// <summary>A proof restores a sample into the run's folder.</summary>
    Sample,

    /// <summary>Into the claims that the same run restores.</summary>
    WithClaims,

    /// <summary>Into the volumes of a cluster whose etcd the same run restores.</summary>
    Rebuild,

    /// <summary>Into the claims that a running cluster has.</summary>
    Running,
}

internal static class VolumesKinds
{
    public static VolumesKind KindOfVolumes(this RestorePlan plan) =>
        plan.Inventory.RequiredVolumes.IsSample is true ? VolumesKind.Sample
        : plan.Claims is not null ? VolumesKind.WithClaims
        : plan.Parts.Contains(RestoreParts.Etcd) ? VolumesKind.Rebuild
        : VolumesKind.Running;
}
