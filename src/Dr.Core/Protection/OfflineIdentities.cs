using Dr.Findings;

namespace Dr.Protection;

/// <summary>
/// Warns if the offline identities have not been tested for a long time. No machine can test them, so a lost one would otherwise be
/// noticed only in a disaster. Pure.
/// </summary>
internal static class OfflineIdentities
{
    // One drill per quarter, plus some days of slack.
    private static readonly TimeSpan s_tried = TimeSpan.FromDays(100);

    public static IEnumerable<Finding> Evaluate(ClusterProtection seen)
    {
        var newest = seen.Newest!.Point;
        // Not counted from the first point, because proofs of earlier releases do not record which identity opened it.
        var named = seen
            .Past.Where(entry => entry.Point.HasSeveralRecipients)
            .SelectMany(entry => entry.Proofs)
            .Where(proof => proof.OpenedBy is not null)
            .Min(proof => (DateTimeOffset?)proof.At);
        if (
            newest.HasSeveralRecipients
            && Skipped(seen, named, seen.Past.Max(entry => entry.SecondOpenedAt)) is { } points
        )
        {
            yield return Unproven(
                seen,
                $"no proof shows that a second identity has opened its points {points}: if the first is lost with the machine that proves them, all points may be unreadable"
            );
        }

        var captured = seen
            .Past.Where(entry => entry.Point.HasKeysApart)
            .Min(entry => (DateTimeOffset?)entry.Point.StartedAt);
        if (newest.HasKeysApart && Skipped(seen, captured, seen.Past.Max(entry => entry.KeysOpenedAt)) is { } keys)
        {
            yield return Unproven(
                seen,
                $"no proof shows that its key material has been opened {keys}: the identity of the keys may be lost"
            );
        }
    }

    /// <summary>Since when it is untested, in words; null if it was tested recently or is too new.</summary>
    private static string? Skipped(ClusterProtection seen, DateTimeOffset? first, DateTimeOffset? last) =>
        !(seen.At - (last ?? first) > s_tried) ? null
        : last is { } day ? $"since {day:yyyy-MM-dd}"
        : "yet";

    private static Finding Unproven(ClusterProtection seen, string message) =>
        new(
            Severity.Warning,
            Codes.Keys.Unproven,
            seen.Cluster.ToString(),
            message,
            $"fetch the offline identities, list only them under identities in a dr.yaml on another machine, and run `dr-restore verify latest --cluster {seen.Cluster} --depth opened --record` there"
        );
}
