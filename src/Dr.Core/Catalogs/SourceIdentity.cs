using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Findings;
using Dr.Manifests;

namespace Dr.Catalogs;

/// <summary>
/// Identifies the servers of a source, independently of the cluster name in dr.yaml. If two unrelated services use the same name for
/// different clusters, each treats the other's points as its own.
/// </summary>
/// <remarks>A missing id never counts as a mismatch. Points of earlier releases and databases other than Rancher's have none.</remarks>
/// <param name="Field">The field that holds the id, under <c>sources.NAME</c> of a manifest.</param>
/// <param name="Kind">What the id identifies, for messages.</param>
/// <param name="Code">The code of the findings that report a mismatch.</param>
public sealed record SourceIdentity(string Source, string Field, string Kind, string Code)
{
    /// <summary>Whether a finding reports that the points under one name come from different clusters.</summary>
    public static bool IsReportedBy(Finding finding) =>
        finding.Code.Split('.')[^1] is "other-cluster" or "other-installation";

    /// <summary>The id in a source's facts, if any.</summary>
    public string? Of(JsonObject facts) =>
        facts[Field] is JsonValue value && value.TryGetValue<string>(out var id) ? id : null;

    /// <summary>The id in a point, if any.</summary>
    public string? Of(RecoveryPoint point) => point.Manifest.Sources[Source] is JsonObject facts ? Of(facts) : null;

    /// <summary>Warns, before a backup, if the newest point under this name comes from other servers.</summary>
    /// <param name="here">The id of the configured servers; null if they have none.</param>
    public IEnumerable<Finding> Compare(ClusterName cluster, string? here, RecoveryPoint? newest)
    {
        if (here is not null && newest is not null && Of(newest) is { } there && there != here)
        {
            yield return new Finding(
                Severity.Warning,
                Code,
                cluster.ToString(),
                $"the newest point, {newest.Id}, is from another {Kind} ({there}, backed up from {newest.Manifest.CreatedBy.Host}) than the one that answers here ({here})",
                $"if the cluster was restored since, this ends with the next backup, by the service or by `dr-service backup {cluster}`; otherwise two clusters share a name, so rename one of them"
            );
        }
    }

    /// <summary>The source, which also reports if recent points of that name are of other servers.</summary>
    /// <param name="recent">Newest first.</param>
    public ISource Watch(ISource source, ClusterName cluster, IReadOnlyList<RecoveryPoint> recent) =>
        new ComparedSource(source, report => Evaluate(report.Facts, cluster, recent));

    private IEnumerable<Finding> Evaluate(JsonObject facts, ClusterName cluster, IReadOnlyList<RecoveryPoint> recent)
    {
        var here = Of(facts);
        var known = recent
            .Select(point => (Point: point, Owner: Of(point)))
            .Where(point => point.Owner is not null)
            .ToList();
        if (here is null || known.Count == 0 || known[0].Owner == here)
        {
            yield break;
        }

        var (newest, there) = known[0];
        var other =
            $"the point before this one, {newest.Id}, is from another {Kind} ({there}, backed up from {newest.Manifest.CreatedBy.Host}) than this one ({here})";
        // A restored cluster has an id that no earlier point has.
        yield return known.Exists(point => point.Owner == here)
            ? new Finding(
                Severity.Warning,
                Code,
                cluster.ToString(),
                $"two clusters share this name: {other}, and an older one is not",
                "change the `name` of one of them in its dr.yaml today: `latest` may select the wrong cluster's point, and a prune counts the points of both together"
            )
            : new Finding(
                Severity.Notice,
                Code,
                cluster.ToString(),
                other,
                "if the cluster was restored since, no action is needed; otherwise two clusters share a name, so rename one of them in its dr.yaml"
            );
    }
}
