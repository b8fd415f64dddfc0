using Dr.Findings;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Someone who comes from Velero may rely on its hooks and exclusions. Pure.</summary>
internal static class VeleroSettings
{
    private const string ExcludingLabel = "velero.io/exclude-from-backup";

    /// <returns>Null if neither the volume nor its pods have any.</returns>
    public static Finding? Check(ClusterStorage cluster, ClusterVolume volume)
    {
        var keys = cluster
            .PodsOf(volume)
            .SelectMany(pod => pod.VeleroAnnotations)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        if (volume.Labels.GetValueOrDefault(ExcludingLabel) == "true")
        {
            keys.Add(ExcludingLabel);
        }

        return keys.Count == 0
            ? null
            : new Finding(
                Severity.Notice,
                Codes.Volumes.HookUnused,
                volume.Name,
                $"Dr does not follow Velero's {string.Join(", ", keys)}",
                $"if you need their effect, use volumes.hooks or volumes.exclude in dr.yaml, or the claim's annotation {PathPattern.Annotation}"
            );
    }
}
