using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Protection;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>Determines what a restore of everything in dr.yaml could reach in one store, with the keys that are available.</summary>
public sealed class RestoreReach(DrConfiguration configuration, ClusterOptions cluster, ProgramEnvironment environment)
{
    private readonly IReadOnlyList<ISourceModule> _modules = SourceModules.Of(environment);
    private readonly PartCatalog _parts = SourceModules.PartsOf(environment);
    private readonly AvailableKeys _keys = AvailableKeys.Of(configuration, cluster, environment);

    /// <summary>Those whose identities are available; null if they are not known.</summary>
    public IReadOnlySet<string>? Recipients => _keys.Recipients;

    public bool CanOpen(RecoveryPoint point, string source) => _keys.Open(point, source);

    /// <summary>The points from which the stored changes would be replayed.</summary>
    public IReadOnlyList<(RecoveryPointId Id, string Source, DateTimeOffset Time)> StartsIn(ClusterProtection seen) =>
        [
            .. from source in SourcesOf(seen)
            from point in UsablePoints(seen, source)
                .Where(point => _keys.Open(point, source))
                .Take(1)
                .Concat(RecentProven(seen))
            select (point.Id, source, point.StartedAt),
        ];

    /// <summary>Lists every segment that a replay from these points needs, and reads the ends of each run.</summary>
    public async Task<IReadOnlyList<SegmentRun>> ReadChangesAsync(
        SegmentReader segments,
        IReadOnlyList<(RecoveryPointId Id, string Source, DateTimeOffset Time)> starts,
        CancellationToken cancellationToken
    )
    {
        // On their own threads, because a directory store lists synchronously.
        var runs = await Task.WhenAll(
            _modules
                .Where(module => module.Changes is not null)
                .Select(module => Task.Run(() => ReadAsync(module.Name), cancellationToken))
        );
        return [.. runs.SelectMany(ofSource => ofSource)];

        async Task<IReadOnlyList<SegmentRun>> ReadAsync(string source)
        {
            var since = starts
                .Where(start => _parts.CarrierOf(start.Source) == source)
                .Select(start => start.Time)
                .DefaultIfEmpty(DateTimeOffset.MaxValue)
                .Min();
            var chains = await segments.ListSinceAsync(source, since, cancellationToken);
            return await SegmentRun.ReadAsync(segments, chains, _keys.Recipients, cancellationToken);
        }
    }

    /// <summary>Adds the moment of each source, and a finding for everything that is stored or configured and out of reach.</summary>
    public ClusterProtection AddTo(ClusterProtection seen, IReadOnlyList<SegmentRun> runs)
    {
        var findings = new List<Finding>();
        seen = seen with { Sources = [.. SourcesOf(seen).Select(source => Reach(seen, source, runs, findings))] };
        if (seen.Newest is { } newest && seen.Sources.SelectMany(source => source.Lacking).ToList() is [_, ..] lacking)
        {
            findings.Add(
                new Finding(
                    Severity.Warning,
                    Codes.Protection.Partial,
                    $"{cluster.Name}",
                    $"dr.yaml has {string.Join(", ", lacking)}, which the newest point, {newest.Point.Id}, does not hold",
                    $"run `dr-service backup {cluster.Name}`"
                )
            );
        }

        return seen.With(findings.Distinct())
            .With(WrittenKit.Check(configuration, cluster, environment.Variable))
            .With(SetupState.Check(configuration, cluster, seen.At));
    }

    private IReadOnlyList<string> SourcesOf(ClusterProtection seen) =>
        _parts.InOrder(
            cluster
                .Sources.Select(source => source.Name)
                .Union([.. seen.Newest?.Point.Sources ?? [], .. seen.Newest?.Point.Missing ?? []])
        );

    // The runbooks start from this point. An older one misses the objective, which has a finding of its own.
    private static IEnumerable<RecoveryPoint> RecentProven(ClusterProtection seen) =>
        seen.NewestProven is { Point: var point } && seen.At - point.StartedAt <= seen.Objective.RecoveryPoint
            ? [point]
            : [];

    private static IEnumerable<RecoveryPoint> UsablePoints(ClusterProtection seen, string source) =>
        seen
            .Past.Where(entry => entry.ControlPlane != PointState.Suspect && entry.Point.HasUsable(source))
            .Select(entry => entry.Point);

    private RestorableSource Reach(
        ClusterProtection seen,
        string source,
        IReadOnlyList<SegmentRun> runs,
        List<Finding> findings
    )
    {
        var usable = UsablePoints(seen, source);
        if (usable.FirstOrDefault() is { } newest && !_keys.Open(newest, source))
        {
            findings.Add(_keys.CannotOpen(cluster.Name, $"point {newest.Id} of {cluster.Name}"));
            usable = usable.Where(point => _keys.Open(point, source));
        }

        var lacking = LackingIn(seen.Newest?.Point, source);
        if (usable.FirstOrDefault() is not { } point)
        {
            return new(source, null, null, false, false) { Lacking = lacking };
        }

        // Data of unknown age is at least as new as that of an earlier point.
        var moment = usable.Select(earlier => earlier.MomentOf(source)).FirstOrDefault(time => time is not null);
        var isPending =
            point.FilesCapturedAt is not null
            && point.Manifest.Findings.Any(finding => PointGaps.PendingSource(finding) == source);
        var isComplete = !point.Gaps.Contains(source) && !isPending && lacking.Count == 0;
        var reached = new RestorableSource(source, moment, point.Id, false, isComplete) { Lacking = lacking };
        findings.AddRange(
            RecentProven(seen)
                .Where(proven => proven.Id < point.Id)
                .SelectMany(proven => CheckFrom(proven, source, runs))
        );
        return WithChanges(reached, point, seen.Listing, runs, findings);
    }

    private IEnumerable<Finding> CheckFrom(RecoveryPoint proven, string source, IReadOnlyList<SegmentRun> runs) =>
        from module in _modules
        where module.Name == source
        let position = IfReadable(() => module.Changes?.PositionOf(proven.Manifest))
        where position is not null
        let reach = ReplayReach.Of([.. runs.Where(run => run.Chain.Source == source)], new ChainStart(proven, position))
        // After a gap, that restore ends early and names the newer point.
        where reach is { Last.Gap: null, Obstacle.NeedsIdentity: false }
        select new Finding(
            Severity.Warning,
            Codes.Continuous.Damaged,
            source,
            $"the changes of {source} after the newest proven point, {proven.Id}, cannot be restored: {reach.Obstacle!.Reason}",
            $"run `dr-service prove {cluster.Name}`; until then, restore `latest` instead of `latest-proven`"
        );

    // A source that failed has a finding of its own.
    private List<string> LackingIn(RecoveryPoint? newest, string source) =>
        newest is null
        || newest.Missing.Contains(source)
        || cluster.Sources.FirstOrDefault(known => known.Name == source) is not { } configured
            ? []
        : newest.Sources.Contains(source)
            ?
            [
                .. (IfReadable(() => configured.FindUncaptured(newest.Manifest)) ?? []).Select(name =>
                    $"{source}:{name}"
                ),
            ]
        : [source];

    private RestorableSource WithChanges(
        RestorableSource reached,
        RecoveryPoint point,
        CatalogListing listing,
        IReadOnlyList<SegmentRun> runs,
        List<Finding> findings
    )
    {
        var carrier = _parts.CarrierOf(reached.Source);
        var log = _modules.FirstOrDefault(module => module.Name == carrier)?.Changes;
        if (IfReadable(() => log?.PositionOf(point.Manifest)) is not { } position)
        {
            return reached with { ChangesIn = log is null ? null : carrier };
        }

        var start = new ChainStart(point, position);
        var reach = ChangesProof.FindRecordedDamage(listing, point.Id, carrier) is { } damage
            ? new ReplayReach(null, new ReplayObstacle(damage.Message))
            : ReplayReach.Of([.. runs.Where(run => run.Chain.Source == carrier)], start);
        if (
            reach.Last is { } last
            && last.Until > SegmentHeader.UnknownTime
            && start.AtLeastPoint(last.Until, last) == last.Until
        )
        {
            reached = reached with { Moment = last.Until, FromChanges = true };
        }

        findings.AddRange(carrier == reached.Source && Explain(reached, reach) is { } finding ? [finding] : []);
        return reached with
        {
            ChangesIn = carrier,
            IsCutOff = reach.Obstacle is not null,
            LagCause = reach.Last?.Replica?.Problem,
        };
    }

    // The facts of a source may be from another release. They must not hide the state of the whole store.
    private static T? IfReadable<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (IntegrityException)
        {
            return null;
        }
    }

    private Finding? Explain(RestorableSource reached, ReplayReach reach)
    {
        var end = reached.Moment is { } moment ? RestoreMoment.Text(moment) : $"point {reached.Point}";
        return reach switch
        {
            { Obstacle.NeedsIdentity: true } => _keys.CannotOpen(
                cluster.Name,
                $"the changes of {reached.Source} after {end}"
            ),
            { Obstacle: { } obstacle } => new Finding(
                Severity.Warning,
                Codes.Continuous.Damaged,
                reached.Source,
                $"{reached.Source} cannot be restored beyond {end}: {obstacle.Reason}",
                $"{(obstacle.MayNeedTrust ? "if the signing key was replaced, use a newer rescue kit or add it to signing.trusted; otherwise " : "")}take a new point with `dr-service backup {cluster.Name}`; until then, restore {(reached.FromChanges ? $"with `--at {end}`" : $"point {reached.Point} without --at")}"
            ),
            { Last: { Gap: not null } last } => ClusterVerdict.Gap(last),
            _ => null,
        };
    }
}
