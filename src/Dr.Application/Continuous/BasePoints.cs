using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Application.Continuous;

/// <summary>The points from which changes could be replayed up to one moment.</summary>
internal sealed class BasePoints(CatalogListing listing, RestoreMoment moment)
{
    /// <param name="positionOf">The position of a source in a point.</param>
    /// <returns>Null if no point is earlier than the moment.</returns>
    public ChosenPoint? Choose(
        string text,
        IReadOnlyList<string> needed,
        Func<string, RecoveryPoint, LogPosition?> positionOf
    )
    {
        bool IsLater(RecoveryPoint point) =>
            point.CompletedAt > moment.Time
            || positionOf(moment.Source ?? RestoreParts.Etcd, point)?.Offset > moment.Offset;

        if (text is not (PointSelector.Latest or PointSelector.LatestProven))
        {
            var named = ChosenPoint.Select(text, listing, needed);
            return IsLater(named.Point)
                ? throw new DrException(
                    ErrorCode.Usage,
                    $"point {named.Point.Id} is later than {moment}",
                    "use `latest`, which chooses the newest point before that moment"
                )
                : named;
        }

        var later = listing.Points.TakeWhile(entry => IsLater(entry.Point)).ToList();
        bool IsEarlier(RecoveryPointId id) => (later.Count == 0 || id < later[^1].Point.Id) && !(id.Time > moment.Time);
        var earlier = listing with
        {
            Points = [.. listing.Points.Skip(later.Count).Where(entry => moment.Time is null || !IsLater(entry.Point))],
            Findings = [.. listing.Findings.Where(finding => IsEarlier(RecoveryPointId.Parse(finding.Subject)))],
            Refused = [.. listing.Refused.Where(IsEarlier)],
        };
        var chosen =
            earlier.Points.Count == 0 && moment != new RestoreMoment()
                ? null
                : ChosenPoint.Select(text, earlier, needed);
        return chosen is null || IsLater(chosen.Point) ? null : chosen;
    }

    /// <summary>The losses that a later backup has reported, and that a replay to the newest state repeats.</summary>
    public IEnumerable<RestoreItem> ReplayedLosses(
        RecoveryPoint start,
        IReadOnlyDictionary<string, ChangeReplay> replays
    ) =>
        from replay in replays
        where moment == new RestoreMoment()
        from passed in listing
            .Points.Where(entry => entry.Point.Id > start.Id && entry.Point.StartedAt <= replay.Value.Reached)
            .Take(1)
        from good in passed.Point.Shrunk
        where good.Source == replay.Key
        select new RestoreItem(replay.Key, "deleted data").AtBest(
            ItemState.NotRestored,
            $"the changes include a loss that point {passed.Point.Id} has reported ({Codes.Point.Shrunk}); if it was not intended, restore {good.Point}, or a moment before the loss"
        );

    /// <summary>The error for a moment that cannot be restored, with the nearest ones that can.</summary>
    /// <param name="part">Null if no source reaches it.</param>
    public async Task<DrException> NotCoveredAsync(
        SegmentReader segments,
        string? part,
        CancellationToken cancellationToken
    )
    {
        var windows = (await CoveredWindow.ReadAsync(segments, listing.UsableSince(), cancellationToken))
            .Where(window => window.Source != StreamIndex.Source && (part ?? window.Source) == window.Source)
            .ToList();
        var before = windows.FindLast(window => !(window.From > moment.Time));
        var nearest = new[] { before, windows.Find(window => window.From > moment.Time) }
            .OfType<CoveredWindow>()
            .Select(window => $"{window}")
            .ToList();
        return new DrException(
            ErrorCode.NoSuchPoint,
            $"cannot restore {(part is null ? "" : $"{part} ")}to {(moment is { Time: null, Offset: { } revision } ? $"revision {revision}" : moment)}: that moment is not covered"
                + (before?.Gap is { } gap ? $", because {gap}" : ""),
            nearest.Count == 0
                ? "restore a point without --at; changes are stored only while `dr-service run` runs with clusters[].continuous in dr.yaml"
                : $"the nearest covered moments are {string.Join(", and ", nearest)}; `--at now` restores the newest"
        );
    }
}
