using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Application.Continuous;

/// <summary>Chooses the base point for a moment, and the changes to replay on it.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
public sealed class MomentChoice(
    ConfiguredPoints points,
    IReadOnlyList<ISourceModule> modules,
    string scratch,
    TimeProvider clock
)
{
    /// <param name="text">The point as the user wrote it. <c>latest</c> and <c>latest-proven</c> mean the newest before the moment.</param>
    /// <param name="moment">An offset is a revision of etcd.</param>
    /// <param name="needed">The parts that must reach the moment, if they were ever followed.</param>
    /// <exception cref="DrException">The moment is not covered (<see cref="ErrorCode.NoSuchPoint"/>).</exception>
    /// <exception cref="IntegrityException">A segment before the moment is missing or damaged.</exception>
    public async Task<RestoreSource.FromPoint> ChooseAsync(
        string text,
        RestoreMoment moment,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var listing = await points.ListAsync(cancellationToken);
        var chains = (await points.Segments.ListAsync(null, cancellationToken)).ToLookup(chain => chain.Source);
        var chosen =
            (chains.Count > 0 ? Base(text, moment, listing, needed) : null)
            ?? throw await NotCoveredAsync(moment, null, listing, cancellationToken);
        var point = chosen.Point;
        var replays = new Dictionary<string, ChangeReplay>(StringComparer.Ordinal);
        var replayed = new Dictionary<string, DateTimeOffset?>(StringComparer.Ordinal);
        var wanted = moment.Offset is null ? needed : [.. needed.Prepend(RestoreParts.Etcd).Distinct()];
        foreach (
            var part in wanted.Where(part =>
                moment.Offset is not null || (point.Sources.Contains(part) && chains.Contains(part))
            )
        )
        {
            var replay = await PlanAsync(part, [.. chains[part]], point, moment, cancellationToken);
            if (replay is null && moment != new RestoreMoment())
            {
                throw await NotCoveredAsync(moment, part, listing, cancellationToken);
            }

            replayed[part] = replay is null
                ? null
                : modules.First(module => module.Name == part).Changes!.CompleteUntil(replay);
            // Without changes after it, the point itself is the end of what is covered.
            if (replay is not null && (moment != new RestoreMoment() || replay.End > replay.Start))
            {
                replays[part] = replay;
            }

            // The other sources reach the time at which that revision was received.
            moment = moment.Offset is null ? moment : new RestoreMoment(replay!.Reached);
        }

        var at = moment.Time ?? replays.Values.Select(replay => replay.Reached).Append(point.CompletedAt).Max();
        var ends = moment.Time is null
            ? await points.Segments.NewestAsync(chains.SelectMany(source => source), cancellationToken)
            : [];
        return Source(point, replays, at) with
        {
            Choice = chosen.Note,
            IsExactMoment = moment.Time is not null,
            Moments = point.Sources.Intersect(wanted).ToDictionary(source => source, MomentOf),
        };

        SourceMoment MomentOf(string source) =>
            moment.Time is { } time
                ? SourceMoment.ForTime(point, replayed.GetValueOrDefault(source), time)
                : SourceMoment.ForNow(
                    source,
                    point,
                    replayed.GetValueOrDefault(source),
                    ends,
                    listing
                        .Points.FirstOrDefault(entry =>
                            entry.OwnState != PointState.Suspect && entry.Point.HasUsable(source)
                        )
                        ?.Point
                );
    }

    /// <inheritdoc cref="RestoreSource.FromPoint.NewerChanges"/>
    public async Task<Dictionary<string, DateTimeOffset>> FindNewerChangesAsync(
        RecoveryPoint point,
        CancellationToken cancellationToken
    ) =>
        (await points.Segments.NewestAsync(await points.Segments.ListAsync(null, cancellationToken), cancellationToken))
            .Values.Where(end => end.Until > point.CompletedAt)
            .ToDictionary(end => end.Source, end => end.Until);

    /// <summary>The same replays as those of an earlier process.</summary>
    /// <exception cref="DrException">Their segments are gone.</exception>
    public async Task<RestoreSource.FromPoint> RepeatAsync(
        RecoveryPoint point,
        RestoreOrigin origin,
        CancellationToken cancellationToken
    )
    {
        var replays = new Dictionary<string, ChangeReplay>(StringComparer.Ordinal);
        foreach (var (part, offset) in RestoreSource.FromPoint.OffsetsOf(origin))
        {
            replays[part] =
                await PlanAsync(
                    part,
                    await points.Segments.ListAsync(part, cancellationToken),
                    point,
                    new RestoreMoment(Offset: offset),
                    cancellationToken
                )
                ?? throw new DrException(
                    ErrorCode.NoSuchPoint,
                    $"the changes of {part} after point {point.Id} are no longer in the store",
                    "start a new run"
                );
        }

        return Source(point, replays, origin.At);
    }

    /// <summary>The changes of one source from a point to its position in a later one; null if they are not covered.</summary>
    public async Task<RestoreSource.FromPoint?> BetweenAsync(
        string part,
        RecoveryPoint earlier,
        RecoveryPoint later,
        CancellationToken cancellationToken
    ) =>
        (PositionOf(part, earlier), PositionOf(part, later)) is ({ } from, { } to)
        && from.Log == to.Log
        && await points.Segments.ListAsync(part, cancellationToken) is var chains
        && !chains.Any(chain => chain.Id > earlier.Id && chain.Id <= later.Id)
        && await PlanAsync(part, chains, earlier, new RestoreMoment(Offset: to.Offset), cancellationToken) is { } replay
            ? Source(earlier, new Dictionary<string, ChangeReplay> { [part] = replay }, later.StartedAt)
            : null;

    private RestoreSource.FromPoint Source(
        RecoveryPoint point,
        Dictionary<string, ChangeReplay> replays,
        DateTimeOffset? at
    ) => new(point, points.Opening()) { Replays = replays, At = at };

    private LogPosition? PositionOf(string part, RecoveryPoint point) =>
        modules.FirstOrDefault(module => module.Name == part)?.Changes?.PositionOf(point.Manifest);

    private async Task<ChangeReplay?> PlanAsync(
        string part,
        IReadOnlyList<SegmentChain> chains,
        RecoveryPoint point,
        RestoreMoment moment,
        CancellationToken cancellationToken
    ) =>
        PositionOf(part, point) is { } start
            ? await new ReplayPlanner(
                points.Segments,
                points.ReadIdentities(),
                () => new ScratchStream(scratch),
                clock
            ).PlanAsync(chains, point, start, moment, cancellationToken)
            : null;

    private ChosenPoint? Base(string text, RestoreMoment moment, CatalogListing listing, IReadOnlyList<string> needed)
    {
        bool IsLater(RecoveryPoint point) =>
            point.CompletedAt > moment.Time || PositionOf(RestoreParts.Etcd, point)?.Offset > moment.Offset;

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
        var chosen = earlier.Points.Count == 0 ? null : ChosenPoint.Select(text, earlier, needed);
        return chosen is null || IsLater(chosen.Point) ? null : chosen;
    }

    private async Task<DrException> NotCoveredAsync(
        RestoreMoment moment,
        string? part,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var windows = (await CoveredWindow.ReadAsync(points.Segments, listing.UsableSince(), cancellationToken))
            .Where(window => (part ?? window.Source) == window.Source)
            .ToList();
        var before = windows.FindLast(window => !(window.From > moment.Time));
        var nearest = new[] { before, windows.Find(window => window.From > moment.Time) }
            .OfType<CoveredWindow>()
            .Select(window => $"{window}")
            .ToList();
        return new DrException(
            ErrorCode.NoSuchPoint,
            $"cannot restore {part ?? "the cluster"} to {(moment.Offset is { } revision ? $"revision {revision}" : moment)}: that moment is not covered"
                + (before?.Gap is { } gap ? $", because {gap}" : ""),
            nearest.Count == 0
                ? "restore a point without --at; changes are stored only while `dr-service run` runs with clusters[].continuous in dr.yaml"
                : $"the nearest covered moments are {string.Join(", and ", nearest)}; `--at now` restores the newest"
        );
    }
}
