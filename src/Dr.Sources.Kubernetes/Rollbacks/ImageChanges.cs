using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <param name="Content">Null if the change has deleted it.</param>
/// <param name="Time">Of the change; null if that is not known.</param>
/// <param name="IsRestored">Whether the restored state has the change.</param>
public sealed record WorkloadVersion(ObjectName Name, JsonObject? Content, DateTimeOffset? Time, bool IsRestored)
{
    /// <summary>The known history begins with it.</summary>
    public bool IsOldest { get; init; }
}

/// <summary>Finds the upgrades in the history of workloads. Pure.</summary>
public static class ImageChanges
{
    /// <summary>Those of each workload, and those of the users of each claim, because an upgrade may rename a workload.</summary>
    /// <param name="versions">Oldest first.</param>
    public static List<ImageChange> In(IReadOnlyList<WorkloadVersion> versions, IEnumerable<ObjectName> claims) =>
        [
            .. versions.GroupBy(version => version.Name).SelectMany(same => Follow(same.Key, same)),
            .. claims.SelectMany(claim =>
                Follow(
                    claim,
                    versions.Select(version => Uses(version, claim) ? version : version with { Content = null })
                )
            ),
        ];

    /// <summary>When a manager of its images last changed a workload. Without stored changes, that dates an upgrade.</summary>
    public static DateTimeOffset? LastWriteOf(JsonObject? workload) =>
        workload
            .ListAt("metadata", "managedFields")
            .Where(entry => $"{entry.At("fieldsV1")}".Contains("\"f:image\"", StringComparison.Ordinal))
            .Max(entry => entry.TimeAt("time"));

    internal static IEnumerable<string?> ImagesIn(JsonNode? podSpec) =>
        podSpec
            .ListAt("initContainers")
            .Concat(podSpec.ListAt("containers"))
            .Select(container => container.TextAt("image"));

    private static IEnumerable<ImageChange> Follow(ObjectName subject, IEnumerable<WorkloadVersion> versions)
    {
        var current = new Dictionary<ObjectName, JsonObject?>();
        var before = "";
        foreach (var version in versions)
        {
            current[version.Name] = version.Content;
            var after = string.Join(", ", current.Values.SelectMany(ImagesOf).Distinct().Order(StringComparer.Ordinal));
            if (after.Length == 0)
            {
                continue;
            }

            if (version.Time is { } time && after != before && (before.Length > 0 || version.IsOldest))
            {
                yield return new($"{subject}", time, version.IsRestored, version.IsOldest ? null : before, after);
            }
            before = after;
        }
    }

    private static bool Uses(WorkloadVersion version, ObjectName claim) =>
        version.Content is not null
        && version.Name.Namespace == claim.Namespace
        && ClaimUse.Mounts(version.Content, claim.Name);

    private static IEnumerable<string?> ImagesOf(JsonObject? workload) =>
        ImagesIn(workload.At("spec", "template", "spec"));
}
