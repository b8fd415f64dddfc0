using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Work;

namespace Dr.Service.Telemetry;

/// <summary>When each job last succeeded on any machine. A failure here that a manual run made up for is not a missed night. Pure.</summary>
internal static class LastSuccesses
{
    /// <param name="here">The successes of this service, by job source: see <see cref="AlertState.Done"/>.</param>
    /// <param name="seen">Each cluster's status from the store.</param>
    public static IReadOnlyDictionary<string, DateTimeOffset> Of(
        IReadOnlyDictionary<string, DateTimeOffset> here,
        IEnumerable<ClusterProtection> seen
    ) => here.Joined(seen.SelectMany(InStore).ToDictionary(), at => at);

    private static IEnumerable<KeyValuePair<string, DateTimeOffset>> InStore(ClusterProtection seen)
    {
        var points = seen.Listing.Points;
        var proofs = points
            .SelectMany(entry => entry.Proofs)
            .Where(proof => proof is { Level: ProofLevel.Proven, Passed: true });
        return
        [
            .. Newest(seen, JobKind.Backup, points.Select(entry => entry.Point.CompletedAt)),
            .. Newest(seen, JobKind.Prove, proofs.Select(proof => proof.At)),
        ];
    }

    // A timestamp from a clock that was ahead would hide that jobs have stopped.
    private static IEnumerable<KeyValuePair<string, DateTimeOffset>> Newest(
        ClusterProtection seen,
        JobKind kind,
        IEnumerable<DateTimeOffset> times
    ) =>
        times
            .Where(at => at <= seen.At)
            .OrderDescending()
            .Take(1)
            .Select(at => KeyValuePair.Create(AlertState.SourceOf(seen.Cluster, kind), at));
}
