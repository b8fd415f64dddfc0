using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Proofs;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>How far the logs in one store take the databases on volumes. It checks that their segments exist, and reads few of them.</summary>
/// <param name="Index">The newest; null if there is none.</param>
/// <param name="Damage">For each database whose log does not lead from its newest backup to its end.</param>
public sealed record DatabaseReach(SegmentHeader? Index, IReadOnlyList<Finding> Damage)
{
    public static DatabaseReach None { get; } = new(null, []);

    /// <summary>Of all logs since the backups in the newest point.</summary>
    public long LogBytes { get; private init; }

    /// <summary>For the lag of a copy, which gets each index after the segments that it names.</summary>
    public IEnumerable<CoveredWindow> IndexWindow =>
        Index is null ? [] : [new(Index.Source, Index.Chain, Index.Since, Index.Until, null)];

    /// <param name="recipients">Those whose identities are available; null if they are not known.</param>
    public static async Task<DatabaseReach> ReadAsync(
        SegmentReader segments,
        CatalogListing listing,
        IReadOnlyList<DatabaseStatus> databases,
        IReadOnlySet<string>? recipients,
        CancellationToken cancellationToken
    )
    {
        var index = await StreamIndex.ReadAsync(segments, cancellationToken);
        var proof = listing
            .Points.FirstOrDefault()
            ?.Proofs.Where(proof => proof.Level == ProofLevel.Proven)
            .MaxBy(proof => proof.At);
        var bytes = 0L;
        var damage = await Task.WhenAll(
            (index?.Index?.Streams ?? []).Where(end => end.CoveredFrom is not null).Select(CheckAsync)
        );
        return new(index, [.. damage.OfType<Finding>()]) { LogBytes = bytes };

        async Task<Finding?> CheckAsync(StreamEnd end)
        {
            var since = MembersOf(end, databases).Min(database => database.Moment) ?? end.Chain!.Value.Time;
            var chains = (await segments.ListSinceAsync(end.Stream!, since, cancellationToken)).Where(chain =>
                chain.Id == end.Chain
            );
            var runs = await SegmentRun.ReadAsync(segments, chains, recipients, cancellationToken);
            if (runs is [.., { First: { } first, Last: { } last }])
            {
                // After a gap or a restore, the chain continues a later backup than that of the point.
                var start = MembersOf(end, databases)
                    .Select(database => database.LogEnd ?? 0)
                    .Where(offset => offset <= last.To.Offset)
                    .Append(first.From.Offset)
                    .Max();
                Interlocked.Add(ref bytes, Math.Max(0, last.To.Offset - start));
            }

            var why =
                FindObstacle(runs, end, since)
                ?? proof
                    ?.Findings.FirstOrDefault(finding =>
                        finding.Code == Codes.Continuous.Damaged && finding.Subject == end.Subject
                    )
                    ?.Message;
            return why is null
                ? null
                : new(
                    Severity.Warning,
                    Codes.Continuous.Damaged,
                    end.Subject,
                    $"{end.Subject} may not be restorable beyond its last backup: {why}",
                    $"take a new point with `dr-service backup {segments.Cluster}`"
                );
        }
    }

    /// <summary>The times in which each database can be restored to any moment, also those of databases that are gone.</summary>
    /// <param name="points">When each usable point was completed.</param>
    /// <param name="application">Null for all.</param>
    public static async Task<List<CoveredWindow>> ListWindowsAsync(
        SegmentReader segments,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> points,
        string? application,
        CancellationToken cancellationToken
    )
    {
        var windows = new List<CoveredWindow>();
        var index = (await StreamIndex.ReadAsync(segments, cancellationToken))?.Index;
        var prefix = application is null ? "" : $"{application}.";
        foreach (var stream in index is null ? [] : await segments.Listing.ListStreamsAsync(prefix, cancellationToken))
        {
            var end = index!.Find(stream);
            var chains = await segments.ListSinceAsync(
                stream,
                points.Select(point => point.Time).DefaultIfEmpty().Max(),
                cancellationToken
            );
            windows.AddRange(
                from run in await SegmentRun.ReadAsync(segments, chains, null, cancellationToken)
                let last = run.Last
                where last?.CoveredFrom is not null
                let until = end?.Chain == last.Chain && end.Number == last.Number ? end.Until : last.Until
                let start = run.First!.Number == 1 && points.Any(point => point.Time <= last.CoveredFrom)
                    ? last.CoveredFrom
                    : points.Where(point => point.Time >= run.First.Since).Min(point => (DateTimeOffset?)point.Time)
                where start <= until
                select new CoveredWindow(
                    last.Subject!,
                    last.Chain,
                    start.Value,
                    until,
                    run.Obstacle?.Reason ?? last.Gap
                )
            );
        }

        return [.. windows.OrderBy(window => window.Source, StringComparer.Ordinal).ThenBy(window => window.From)];
    }

    /// <summary>The gaps and lags, for a reader that does not follow the databases itself.</summary>
    /// <param name="expectedSince">From when the lag counts without an index.</param>
    public IEnumerable<Finding> FindingsAt(DateTimeOffset now, ContinuousOptions options, DateTimeOffset expectedSince)
    {
        var until = Index?.Until ?? expectedSince;
        var findings = Index?.Index?.FindingsAt(until, options.ToleratedLag) ?? [];
        return now - until > options.ToleratedLag
            ? findings.Prepend(ClusterVerdict.Lag(StreamIndex.Source, until, null))
            : findings;
    }

    /// <summary>Gives each database the end of its log, if that is later than its backup.</summary>
    public IReadOnlyList<DatabaseStatus> Extend(IReadOnlyList<DatabaseStatus> databases)
    {
        var ends = (
            from end in Index?.Index?.Streams ?? []
            where end.CoveredFrom is not null && Damage.All(finding => finding.Subject != end.Subject)
            from member in MembersOf(end, databases)
            select (member.Name, end.Until)
        ).ToLookup(pair => pair.Name, pair => (DateTimeOffset?)pair.Until);
        return
        [
            .. databases.Select(database =>
                ends[database.Name].Max() is { } until && until > database.Moment
                    ? database with
                    {
                        Moment = until,
                        FromChanges = true,
                    }
                    : database
            ),
        ];
    }

    private static IEnumerable<DatabaseStatus> MembersOf(StreamEnd end, IReadOnlyList<DatabaseStatus> databases) =>
        ListedDatabase
            .Of(databases)
            .Where(listed => listed.Members.Any(member => member.Name == end.Subject))
            .SelectMany(listed => listed.Members);

    private static string? FindObstacle(IReadOnlyList<SegmentRun> runs, StreamEnd end, DateTimeOffset since)
    {
        if (runs is not [.., { First: { } first, Last: { } last, Obstacle: null }] || last.Number < end.Number)
        {
            return runs.LastOrDefault()?.Obstacle?.Reason ?? $"segment {end.Number} of chain {end.Chain} is missing";
        }

        return first.Number == 1 || first.Since <= since
            ? null
            : $"segment {first.Number - 1} of chain {end.Chain} is missing or cannot be read";
    }
}
