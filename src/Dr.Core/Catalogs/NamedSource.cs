using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Findings;

namespace Dr.Catalogs;

/// <summary>A source of a cluster, which also tells when other points of the cluster's name are those of other servers.</summary>
/// <param name="source">What is captured.</param>
/// <param name="cluster">The name.</param>
/// <param name="recent">The points of that name of the last days, newest first.</param>
public sealed class NamedSource(ISource source, ClusterName cluster, IReadOnlyList<RecoveryPoint> recent) : ISource
{
    public string Name => source.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
        new NamedCapture(await source.BeginAsync(cancellationToken), Judge);

    private IEnumerable<Finding> Judge(JsonObject facts)
    {
        // why none: key material is files of machines, which have no id
        if (SourceIdentity.All.FirstOrDefault(one => one.Source == Name) is not { } identity)
        {
            yield break;
        }

        var here = identity.Of(facts);
        var known = recent
            .Select(point => (Point: point, Owner: identity.Of(point)))
            .Where(point => point.Owner is not null)
            .ToList();
        if (here is null || known.Count == 0 || known[0].Owner == here)
        {
            yield break;
        }

        var (newest, there) = known[0];
        var other =
            $"the point before this one, {newest.Id}, is of another {identity.Kind} ({there}, backed up from {newest.Manifest.CreatedBy.Host}) than this one ({here})";
        // why: a cluster that was restored has an id that no point had before
        yield return known.Exists(point => point.Owner == here)
            ? new Finding(
                Severity.Warning,
                identity.Code,
                cluster.ToString(),
                $"two clusters share this name: {other}, and an older one is not",
                "give one of them another `name` in its dr.yaml today: `latest` may be the other's, and a prune counts the points of both as one cluster's"
            )
            : new Finding(
                Severity.Notice,
                identity.Code,
                cluster.ToString(),
                other,
                "was the cluster restored since? Then all is well. If not, two clusters share a name: give one of them another in its dr.yaml"
            );
    }

    private sealed class NamedCapture(ICapture capture, Func<JsonObject, IEnumerable<Finding>> judge) : ICapture
    {
        public IReadOnlyList<IArtifactCapture> Artifacts => capture.Artifacts;

        public int Parallelism => capture.Parallelism;

        public async Task<SourceReport> EndAsync(CancellationToken cancellationToken)
        {
            var report = await capture.EndAsync(cancellationToken);
            return report with { Findings = [.. report.Findings, .. judge(report.Facts)] };
        }

        public ValueTask DisposeAsync() => capture.DisposeAsync();
    }
}
