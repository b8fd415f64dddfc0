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
    /// <summary>Says why this machine cannot read a part from the changes of another. If it is null, no part is read that way.</summary>
    public Func<string, DrException?>? FindMissingProgram { get; init; }

    /// <inheritdoc cref="ReplayPlanner.DefersVerification"/>
    public bool DefersVerification { get; init; }

    public CaptureChoice Captures => new(points, modules);

    /// <param name="text">The point as the user wrote it. <c>latest</c> and <c>latest-proven</c> mean the newest before the moment.</param>
    /// <param name="moment">An offset is a revision of etcd, unless it names its source.</param>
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
        var chains = (await points.Segments.OutlineAsync(null, cancellationToken)).ToLookup(chain => chain.Source);
        var carried = needed
            .Where(part =>
                CarrierOf(part) != part && chains.Contains(CarrierOf(part)) && FindMissingProgram is not null
            )
            .ToDictionary(part => part, part => FindMissingProgram!(part));
        var readable = carried.Keys.Where(part => carried[part] is null).ToList();
        needed = [.. needed.Union(readable.Select(CarrierOf))];
        var bases = new BasePoints(listing, moment);
        var chosen =
            (chains.Count > 0 || NeedsNoChanges(moment, needed) ? bases.Choose(text, needed, PositionOf) : null)
            ?? throw await bases.NotCoveredAsync(points.Segments, null, cancellationToken);
        var point = chosen.Point;
        var wanted = ExactSource(moment) is { } exact ? [.. needed.Prepend(exact).Distinct()] : needed;
        (var replays, moment) = await PlanAllAsync(wanted, chains, point, moment, listing, cancellationToken);
        foreach (
            var part in readable.Where(part => point.Sources.Contains(part) && replays.ContainsKey(CarrierOf(part)))
        )
        {
            replays[part] = replays[CarrierOf(part)];
        }

        var at = moment.Time ?? replays.Values.Select(replay => replay.Reached).Append(point.CompletedAt).Max();
        var ends = await ReadEndsAsync(chains, moment, cancellationToken);
        // Without changes after it, the point itself is the end of what is covered.
        var changed = replays.Where(pair =>
            moment.Time is not null || pair.Value.End > pair.Value.Start || carried.ContainsKey(pair.Key)
        );
        var result = Source(point, changed.ToDictionary(), at) with
        {
            Request = new()
            {
                Choice = chosen.Note,
                IsExactMoment = moment.Time is not null,
                Lacking = [.. new BasePoints(listing, moment).ReplayedLosses(point, replays)],
                Moments = point.Sources.Intersect(wanted).ToDictionary(source => source, MomentOf),
            },
        };
        return await Captures.AddAsync(result, text, moment.Time, needed, cancellationToken);

        SourceMoment MomentOf(string source)
        {
            DateTimeOffset? replayed = replays.TryGetValue(source, out var replay)
                ? ChangesOf(source).CompleteUntil(replay)
                : null;
            var reached = moment.Time is { } time
                ? SourceMoment.ForTime(source, point, replayed, time)
                : ForNow(source, point, replayed, ends, listing);
            return reached.Shortfall is not null && carried.GetValueOrDefault(source) is { } missing
                ? reached with
                {
                    Shortfall = $"its changes cannot be read, because {missing.Message}; {missing.Hint}",
                }
                : reached;
        }
    }

    /// <inheritdoc cref="ResolvedRequest.NewerChanges"/>
    public async Task<Dictionary<string, DateTimeOffset>> FindNewerChangesAsync(
        RecoveryPoint point,
        CancellationToken cancellationToken
    ) =>
        (
            await points.Segments.NewestAsync(
                await points.Segments.OutlineAsync(null, cancellationToken),
                cancellationToken
            )
        )
            .Values.Where(end =>
                points.Life is null && end.Until > point.CompletedAt && end.Index is not { Streams: [] }
            )
            .ToDictionary(end => end.Index is null ? end.Source : RestoreParts.Volumes, end => end.Until);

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
                    CarrierOf(part),
                    await points.Segments.OutlineAsync(CarrierOf(part), cancellationToken),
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
        && await points.Segments.OutlineAsync(part, cancellationToken) is var chains
        && !chains.Any(chain => chain.Id > earlier.Id && chain.Id <= later.Id)
        && await PlanAsync(part, chains, earlier, new RestoreMoment(Offset: to.Offset), cancellationToken) is { } replay
            ? Source(earlier, new Dictionary<string, ChangeReplay> { [part] = replay }, later.StartedAt)
            : null;

    /// <summary>All stored changes of one source that continue a point; null if there are none.</summary>
    public async Task<ChangeReplay?> AfterAsync(
        string part,
        RecoveryPoint point,
        CancellationToken cancellationToken
    ) =>
        await PlanAsync(
            part,
            await points.Segments.OutlineAsync(part, cancellationToken),
            point,
            new RestoreMoment(),
            cancellationToken
        );

    // For a replaced cluster, the newest segments are those of its successor.
    private async Task<Dictionary<string, SegmentHeader>> ReadEndsAsync(
        ILookup<string, SegmentChain> chains,
        RestoreMoment moment,
        CancellationToken cancellationToken
    ) =>
        moment.Time is null && points.Life is null
            ? await points.Segments.NewestAsync(chains.SelectMany(source => source), cancellationToken)
            : [];

    private SourceMoment ForNow(
        string source,
        RecoveryPoint point,
        DateTimeOffset? replayed,
        Dictionary<string, SegmentHeader> ends,
        CatalogListing listing
    )
    {
        // A source such as the keys has no stored changes, so a point is its newest state.
        ends = modules.Any(module => module.Name == CarrierOf(source) && module.Changes is not null) ? ends : [];
        var newest = listing.Points.FirstOrDefault(entry =>
            entry.OwnState != PointState.Suspect && entry.Point.HasUsable(source)
        );
        var moment = SourceMoment.ForNow(
            replayed is null ? source : CarrierOf(source),
            point,
            replayed,
            ends,
            newest?.Point
        );
        var isFollowed =
            points is { IsContinuous: true, Life: null }
            && modules.Any(module => module.Name == source && module.Changes is not null);
        return moment with
        {
            Shortfall =
                moment.Shortfall
                ?? (
                    listing.FindUnreadableAfter(point.Id) is { } newer
                    && RecoveryPointId.Parse(newer.Subject).Time > moment.Reached
                        ? $"the newer point {newer.Subject} cannot be used"
                    : isFollowed && !ends.ContainsKey(source)
                        ? "dr.yaml has `continuous`, but this store has no changes of it"
                    : null
                ),
        };
    }

    private bool NeedsNoChanges(RestoreMoment moment, IReadOnlyList<string> needed) =>
        moment.Offset is null && (moment.Time is null || Captures.IsNeededBy(needed));

    private string CarrierOf(string part) => new PartCatalog(modules).CarrierOf(part);

    private IChangeLog ChangesOf(string part) => modules.First(module => module.Name == CarrierOf(part)).Changes!;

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
            ? await new ReplayPlanner(points.Segments, points.ReadIdentities(), () => new ScratchStream(scratch), clock)
            {
                DefersVerification = DefersVerification,
            }.PlanAsync(chains, point, start, moment, cancellationToken)
            : null;

    /// <returns>The replays by source, and the moment as a time if it was an offset.</returns>
    private async Task<(Dictionary<string, ChangeReplay>, RestoreMoment)> PlanAllAsync(
        IReadOnlyList<string> wanted,
        ILookup<string, SegmentChain> chains,
        RecoveryPoint point,
        RestoreMoment moment,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var replays = new Dictionary<string, ChangeReplay>(StringComparer.Ordinal);
        var exact = ExactSource(moment);
        foreach (
            var part in wanted.Where(part => part == exact || (point.Sources.Contains(part) && chains.Contains(part)))
        )
        {
            if (
                await PlanAsync(
                    part,
                    [.. chains[part]],
                    point,
                    part == exact ? new(Offset: moment.Offset) : moment,
                    cancellationToken
                ) is
                { } replay
            )
            {
                // The other sources reach the time at which that offset was received.
                moment = part == exact ? new RestoreMoment(moment.Time ?? replay.Reached) : moment;
                replays[part] = part == exact ? replay with { Reached = moment.Time!.Value } : replay;
            }
            // The backup of an application may outlast the changes of the other sources, which are then reported as older.
            else if (
                moment != new RestoreMoment()
                && (exact is not null || !await Captures.NamesBackupAsync(moment.Time, wanted, cancellationToken))
            )
            {
                throw await new BasePoints(listing, moment).NotCoveredAsync(points.Segments, part, cancellationToken);
            }
        }

        return (replays, moment);
    }

    private static string? ExactSource(RestoreMoment moment) =>
        moment.Offset is null ? null : moment.Source ?? RestoreParts.Etcd;
}
