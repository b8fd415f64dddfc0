using Dr.Application.Configuration;
using Dr.Modules.Topology;

namespace Dr.Service.Work;

/// <summary>The jobs that this machine can run for a cluster, given its software and keys.</summary>
internal sealed class JobCapabilities(DrConfiguration configuration, JobRegistry register)
{
    public static bool HasVolumes(ClusterOptions cluster) =>
        cluster.Sources.Any(source => source.Name == RestoreParts.Volumes);

    public bool Has(ClusterOptions cluster, JobKind kind) =>
        register.Has(kind)
        && kind switch
        {
            JobKind.Backup => cluster.HasSource,
            JobKind.Volumes => HasVolumes(cluster),
            // A backup-only machine has no identity to decrypt points. Another machine proves them.
            JobKind.Verify or JobKind.Prove or JobKind.Drill => configuration.Identities.Count > 0,
            _ => true,
        };

    /// <summary>The kinds that run here for at least one cluster.</summary>
    public IReadOnlyList<JobKind> Kinds =>
        [.. Enum.GetValues<JobKind>().Where(kind => configuration.Clusters.Any(cluster => Has(cluster, kind)))];

    /// <summary>The kinds that do not run here, each with the reason.</summary>
    public IEnumerable<string> Missing =>
        Enum.GetValues<JobKind>()
            .Except([.. Kinds, JobKind.Volumes])
            .Select(kind =>
                !register.Has(kind) ? $"{kind}: this version cannot run it automatically"
                : kind == JobKind.Backup ? $"{kind}: {configuration.File} names no source"
                : $"{kind}: {configuration.File} names no identity"
            );
}
