using Dr.Manifests;

namespace Dr.Segments;

/// <summary>The moment that one source of a point reaches. Pure.</summary>
/// <param name="Shortfall">Why that is earlier than the requested moment; null if it is not.</param>
public sealed record SourceMoment(DateTimeOffset Reached, string? Shortfall)
{
    private const string NoChanges = "no changes of it after the point are stored";

    // The sources of a cluster store their last segments at different times.
    private static readonly TimeSpan s_toleratedLag = TimeSpan.FromMinutes(2);

    /// <summary>For a request that names a time or a revision.</summary>
    /// <param name="replayed">How far its changes are replayed; null if none are.</param>
    public static SourceMoment ForTime(RecoveryPoint point, DateTimeOffset? replayed, DateTimeOffset requested) =>
        replayed is { } reached
            ? new(
                reached,
                reached < requested
                    ? "Dr was not connected at that moment, so the changes before it have no exact time"
                    : null
            )
            : new(point.StartedAt, requested > point.CompletedAt ? NoChanges : null);

    /// <summary>For `now`, which asks for the newest data.</summary>
    /// <param name="replayed">How far its changes are replayed; null if no chain continues the point.</param>
    /// <param name="ends">The newest segment of each source.</param>
    /// <param name="newest">The newest usable point that holds the source.</param>
    public static SourceMoment ForNow(
        string source,
        RecoveryPoint point,
        DateTimeOffset? replayed,
        IReadOnlyDictionary<string, SegmentHeader> ends,
        RecoveryPoint? newest
    )
    {
        var (covered, own) = (replayed ?? point.CompletedAt, ends.GetValueOrDefault(source));
        var tolerance = replayed is null ? TimeSpan.Zero : s_toleratedLag;
        // One segment of another source may span a long interval, so its start counts.
        var ahead = ends.Values.FirstOrDefault(end =>
            (replayed is null || end.Resumed ? end.Until : end.Since) > covered + tolerance
        );
        return new(
            replayed ?? point.StartedAt,
            newest?.Id > point.Id && newest.StartedAt > covered
                    ? $"its changes do not reach the newer point {newest.Id}; restore that point for newer data"
                : own is { Gap: { } gap } && (own.Chain >= point.Id || own.WrittenAt > point.StartedAt)
                    ? $"its changes end at a gap: {gap}"
                : ahead is null ? null
                : replayed is null ? NoChanges
                : $"its changes end earlier than those of {ahead.Source}, which reach {RestoreMoment.Text(ahead.Until)}"
        );
    }
}
