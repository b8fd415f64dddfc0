using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Finds the backup and the stored log that take each database to the requested moment. Changes nothing.</summary>
internal sealed class LogPlanner
{
    // The logs of a cluster are stored at different times.
    private static readonly TimeSpan s_toleratedLag = TimeSpan.FromMinutes(2);

    // The last index may follow the last changes of etcd by one interval.
    private static readonly TimeSpan s_lastIndex = TimeSpan.FromSeconds(30);

    private readonly RestoreSource.FromPoint _source;
    private readonly StoredLogs _logs;
    private readonly IndexWatch _index;
    private readonly bool _isRebuild;
    private readonly Dictionary<string, long?> _timelines = [];

    public LogPlanner(RestoreSource.FromPoint source, string scratch, TimeProvider clock, bool isRebuild)
    {
        _source = source;
        _isRebuild = isRebuild;
        _logs = StoredLogs.Of(source, scratch);
        _index = new(_logs.Segments, clock);
    }

    /// <summary>By name: the earlier snapshots that replace those of the source, because no log continues those.</summary>
    public Dictionary<string, VolumeSnapshot> Replaced { get; } = [];

    private DateTimeOffset? Time => _source.Request.Time;

    private bool IsExact => _source.Request.IsExactMoment;

    /// <summary>For the last state of a replaced cluster: when its service had written its last index. Otherwise null.</summary>
    private DateTimeOffset? EndOfCluster =>
        Time is null && _source.Request.ReplacedAt is { } replaced
            ? new[] { replaced, _source.At + s_lastIndex }.Min()
            : null;

    private bool IsOptional => _isRebuild && !IsExact;

    /// <summary>The highest timeline in the log of a planned database; null if none is known.</summary>
    public long? LastTimelineOf(StoredServer server) => _timelines.GetValueOrDefault(server.Stream);

    /// <param name="group">The members of one database.</param>
    /// <returns>The member to recover, and null for the log unless a moment was requested at which the database was followed.</returns>
    /// <exception cref="DrException">The requested time is not covered, or the log before it is damaged.</exception>
    public async Task<(StoredServer First, PlannedLog? Log)> PlanAsync(
        List<StoredServer> group,
        CancellationToken cancellationToken
    )
    {
        var replaced = Replaced.Keys.ToList();
        (StoredServer First, PlannedLog? Log) planned;
        try
        {
            planned = await PlanRequestedAsync(group, cancellationToken);
        }
        catch (DrException exception) when (IsOptional && exception is IntegrityException or KeyException)
        {
            planned = (group[0], new(group[0].Moment, exception.Message, null));
        }

        if (group[0].Database.Logged is { } logged && !(planned.Log?.Reached >= logged.Until))
        {
            planned = (
                group[0],
                await new LoggedPlanner(_logs, Time, IsOptional).PlanAsync(group[0], planned.Log, cancellationToken)
            );
        }

        if (planned.First.Snapshot == group[0].Snapshot)
        {
            Replaced.Keys.Except(replaced).ToList().ForEach(name => Replaced.Remove(name));
        }

        return planned;
    }

    private async Task<(StoredServer, PlannedLog?)> PlanRequestedAsync(
        List<StoredServer> group,
        CancellationToken cancellationToken
    )
    {
        var first = group[0];
        if (
            !_source.Request.Moments.ContainsKey(VolumesFacts.Source)
            || (Time is { } named && first.Snapshot.IsOfMoment(named))
        )
        {
            return (first, null);
        }

        var chains = await ListAsync(group, cancellationToken);
        return chains.TrueForAll(chain => chain.Facts.Since > Time)
            ? (first, null)
            : await PlanAsync(group, chains, cancellationToken);
    }

    private async Task<List<StoredChain>> ListAsync(List<StoredServer> group, CancellationToken cancellationToken)
    {
        var stream = group[0].Stream;
        await (
            EndOfCluster is { } last
                ? _index.ReadUntilAsync(last, cancellationToken)
                : _index.AwaitAsync(end => end.Stream == stream, Time, cancellationToken)
        );
        var chains = await StoredChain.ListAsync(_logs.Segments, stream, _index.Newest?.Index, cancellationToken);
        if (
            _index.Newest?.Index?.Find(stream) is { Chain: { } id } end
            && !(id.Time > Time)
            && !chains.Exists(chain => chain.Indexed is not null)
        )
        {
            throw new IntegrityException(
                $"the log of {end.Subject} since {RestoreMoment.Text(id.Time)} is missing or damaged",
                $"restore the point {_source.Point.Id} without --at"
            );
        }

        _timelines[stream] = chains.Max(chain => (long?)chain.Facts.Timeline);
        chains.RemoveAll(chain => chain.Facts.Since > _source.Request.ReplacedAt);
        var claims = group.ConvertAll(server => server.Snapshot.Name);
        return chains.Exists(chain => chain.Facts.Branches.Any(branch => claims.Contains(branch.Claim))) ? chains : [];
    }

    private async Task<(StoredServer, PlannedLog?)> PlanAsync(
        List<StoredServer> group,
        List<StoredChain> chains,
        CancellationToken cancellationToken
    )
    {
        var first = group[0];
        var newest = chains.FindLast(chain => !(chain.Facts.Since > Time))!;
        var own = chains.FindLast(chain => chain.Facts.Since <= first.Moment);
        var start = own?.Until >= first.Moment ? await FindBaseAsync(own, group, cancellationToken) : null;
        var log = start is null
            ? new(first.Moment, null, null)
            : await new ChainPlanner(_logs, Time, IsOptional).PlanAsync(own!, start, cancellationToken);
        var hasNoBase = own != newest || (start is null && newest.Until >= first.Moment);
        log = log with
        {
            Shortfall = log.Shortfall ?? (hasNoBase ? WithoutBase(chains, newest) : EndOf(newest, log.Reached)),
            IsOptional = IsOptional,
            LaterCommits =
                log.LaterCommits
                + chains.Where(chain => chain.Facts.Since > log.Reached).Sum(chain => chain.Facts.Commits),
        };

        // A database that has not been followed since its backup is like any other volume. A stopped one must not block the others.
        var isOver =
            newest == chains[^1]
            && (
                first.Moment > newest.Until
                || newest.Indexed?.IsStopped == true
                || (_isRebuild && newest.Facts.IsRemoved)
            );
        return IsExact && log.Shortfall is not null && !isOver
            ? throw NotCovered(newest, log, chains)
            : (start ?? first, log);
    }

    private static string WithoutBase(List<StoredChain> chains, StoredChain newest) =>
        chains.TakeWhile(chain => chain != newest).LastOrDefault()?.Last.Gap is { } gap
            ? $"its log has a gap, and no later backup leads there: {gap}"
            : $"its log since {RestoreMoment.Text(newest.Facts.Since)} continues no backup that can be used for it";

    /// <returns>Null if the requested moment is reached.</returns>
    private string? EndOf(StoredChain chain, DateTimeOffset reached)
    {
        var isAtRest =
            chain.Facts.IsStopped
            && (chain.Facts.IsRemoved || chain.Indexed?.IsStopped == true || chain.Last.WrittenAt > Time);
        if (reached >= Time || (isAtRest && !IsExact && !chain.IsCutOff))
        {
            return null;
        }

        // The service of the next cluster ends the chains that it finds.
        if (chain.Last.Gap is { } gap && !(chain.Last.WrittenAt > EndOfCluster))
        {
            return $"its log ends at a gap: {gap}";
        }

        // Once continuous.databases is off, the backup is the newest state again.
        var newest = reached > _index.Newest?.Until ? null : new[] { _index.Newest?.Until, _source.At }.Max();
        if (Time is null && !chain.IsCutOff && !(newest - reached > s_toleratedLag + _index.Timeout))
        {
            return null;
        }

        var cause = chain.Indexed?.Problem ?? (chain.Facts.IsStopped ? "its server stopped then" : null);
        return $"its log is stored only up to {RestoreMoment.Text(chain.Until)}{(cause is null ? "" : $": {cause}")}";
    }

    // The newest backup may be of a stopped server, or of a primary whose last commits a failover has lost.
    private async Task<StoredServer?> FindBaseAsync(
        StoredChain chain,
        List<StoredServer> group,
        CancellationToken cancellationToken
    )
    {
        if (chain.BaseIn(group.Select(server => server.Snapshot)) is { } own)
        {
            return own;
        }

        var present = VolumesFacts
            .Of(_source.Point.Manifest)
            .Snapshots.Where(snapshot => snapshot.Databases is [_])
            .Select(snapshot => snapshot.Uid)
            .ToHashSet();
        foreach (
            var ((backup, earlier), snapshots) in await EarlierBackups.ReadAsync(
                _source,
                chain,
                allCaptures: true,
                cancellationToken
            )
        )
        {
            if (
                backup.CompletedAt <= group[0].Moment
                && group.Exists(server => server.Snapshot.Name == earlier.Snapshot.Name)
            )
            {
                var claims = (earlier.Database.Parts ?? []).Select(part => part.Claim).Append(earlier.Snapshot.Name);
                var used = snapshots.IntersectBy(claims, snapshot => snapshot.Name).ToList();
                if (used.TrueForAll(snapshot => present.Contains(snapshot.Uid)))
                {
                    used.ForEach(snapshot => Replaced[snapshot.Name] = snapshot);
                    return chain.BaseIn(used);
                }
            }
        }

        return null;
    }

    private DrException NotCovered(StoredChain chain, PlannedLog log, List<StoredChain> chains)
    {
        var earlier = chains.FindLast(other => other.Until < Time && other.Last.CoveredFrom <= other.Until)?.Until;
        DateTimeOffset?[] nearest =
        [
            chain.Last.CoveredFrom <= log.Reached && log.Reached <= chain.Until ? log.Reached : earlier,
            chains.Find(other => other.Last.CoveredFrom > Time)?.Last.CoveredFrom,
        ];
        var options = nearest.OfType<DateTimeOffset>().Select(time => $"`--at {RestoreMoment.Text(time)}`").ToList();
        return new DrException(
            ErrorCode.NoSuchPoint,
            $"cannot restore {chain.Last.Subject} to {RestoreMoment.Text(Time!.Value)}: that moment is not covered, because {log.Shortfall}",
            (options.Count == 0 ? "" : $"the nearest is {string.Join(" or ", options)}; ")
                + "`dr-restore list` shows what is covered, and `--at now` restores the newest state"
        );
    }
}
