using Dr.Manifests;

namespace Dr.Segments;

/// <summary>The moment that one source of a point reaches. Pure.</summary>
/// <param name="Shortfall">Why that is earlier than the requested moment; null if it is not.</param>
public sealed record SourceMoment(DateTimeOffset Reached, string? Shortfall)
{
    private const string NoChanges = "no changes of it after the point are stored";
    private const string WasBehind = "the point was captured from a replica that was behind its primary";

    // The sources of a cluster store their last segments at different times.
    private static readonly TimeSpan s_toleratedLag = TimeSpan.FromMinutes(2);

    /// <summary>If each item has a moment of its own: the items to which the shortfall does not apply. Otherwise null.</summary>
    public IReadOnlySet<string>? ExactItems { get; init; }

    /// <summary>By item: its own moment. Null if all have this one.</summary>
    public IReadOnlyDictionary<string, SourceMoment>? Items { get; init; }

    /// <summary>That of the item with this name, or with this path in it; otherwise this one.</summary>
    public SourceMoment Of(string name) =>
        Items?.FirstOrDefault(item => $"{name}/".StartsWith($"{item.Key}/", StringComparison.Ordinal)).Value ?? this;

    /// <summary>For the data of the point itself. If its moment is unknown, the point's start is the latest that it can be.</summary>
    public static SourceMoment ForPoint(string source, RecoveryPoint point) =>
        point.MomentOf(source) is { } moment
            ? new(moment, null)
            : new(point.StartedAt, $"{WasBehind} by an unknown time, so the data may be older still");

    /// <summary>For a request that names a time or a revision.</summary>
    /// <param name="replayed">How far its changes are replayed; null if none are.</param>
    public static SourceMoment ForTime(
        string source,
        RecoveryPoint point,
        DateTimeOffset? replayed,
        DateTimeOffset requested
    ) =>
        replayed is { } reached
            ? new(
                reached,
                reached < requested
                    ? "Dr was not connected at that moment, or replication was interrupted, so the changes before it have no exact time"
                    : null
            )
        : point.MomentOf(source) == point.StartedAt
            ? new(point.StartedAt, requested > point.CompletedAt ? NoChanges : null)
        : Behind(source, point, TimeSpan.Zero);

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
        var covered = replayed ?? point.CompletedAt;
        var own = ends.GetValueOrDefault(source);
        var tolerance = replayed is null ? TimeSpan.Zero : s_toleratedLag;
        // One segment of another source may span a long interval, so its start counts.
        var ahead = ends.Values.FirstOrDefault(end =>
            (replayed is null || end.Resumed ? end.Until : end.Since) > covered + tolerance
        );
        var reached =
            replayed > SegmentHeader.UnknownTime ? new(replayed.Value, null) : Behind(source, point, s_toleratedLag);
        return new(
            reached.Reached,
            newest?.Id > point.Id && ForPoint(source, newest).Reached > covered
                    ? $"its changes do not reach the newer point {newest.Id}; restore that point for newer data"
                : own is { Gap: { } gap } && (own.Chain >= point.Id || own.WrittenAt > point.StartedAt)
                    ? $"its changes end at a gap: {gap}"
                : reached.Shortfall is not null ? reached.Shortfall
                : own is { Gap: null, Replica.Problem: { } problem } ? $"it may lack later changes, because {problem}"
                : ahead is null && own?.Chain > point.Id && own.Until > covered
                    ? $"its newer changes start from the point {own.Chain}, which this store lacks or cannot use"
                : ahead is null ? null
                : replayed is null ? NoChanges
                : $"its changes end earlier than those of {ahead.Source}, which reach {RestoreMoment.Text(ahead.Until)}"
        );
    }

    private static SourceMoment Behind(string source, RecoveryPoint point, TimeSpan tolerated)
    {
        var own = ForPoint(source, point);
        return point.StartedAt - own.Reached > tolerated ? own with { Shortfall = WasBehind } : own;
    }
}
