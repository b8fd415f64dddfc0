using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Following;

/// <summary>Keeps the log of one database growing, from one primary after another, until the database is gone.</summary>
internal sealed class LogFollower
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // A failover may delete the claim of the old primary, and an upgrade may restart the old server.
    private static readonly TimeSpan s_shortAbsence = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longAbsence = TimeSpan.FromDays(1);

    private readonly SourceContext _context;
    private readonly Func<StreamEnd, LogWriter> _newWriter;
    private volatile LogWriter _log;
    private volatile DatabaseServer? _server;
    private volatile string? _problem;
    private volatile string? _retirement;
    private long _lostAt;

    /// <param name="end">Its entry in the last index, or a new one.</param>
    public LogFollower(
        StreamEnd end,
        LogUploads uploads,
        SourceContext context,
        TimeSpan every,
        CancellationToken cancellationToken
    )
    {
        _context = context;
        _newWriter = known => new(known with { Problem = null }, uploads, context, every);
        _log = _newWriter(end);
        _lostAt = context.Clock.GetTimestamp();
        Running = Task.Run(() => RunAsync(cancellationToken), cancellationToken);
    }

    public Task Running { get; }

    /// <summary>Of its last primary.</summary>
    public string Claim => _log.Subject.Split(':')[0];

    public string Namespace => ClaimName.Of(Claim).Namespace;

    /// <summary>See <see cref="DatabaseServer.Key"/>; null while it has no primary.</summary>
    public string? ServerKey => _server?.Key;

    /// <summary>For how long it has had no primary; null if it has one.</summary>
    public TimeSpan? Away => _server is null ? _context.Clock.GetElapsedTime(_lostAt) : null;

    private string CacheFile => Path.Combine(_context.State, "logs", $"{_context.Cluster}.{_log.End.Stream}.json");

    /// <summary>Further lines may name files, and the index is not encrypted.</summary>
    public static string ProblemOf(Exception exception) => exception.Message.Split('\n')[0];

    /// <returns>False if it follows another server.</returns>
    public bool TryOffer(DatabaseServer server)
    {
        var isTaken = (Interlocked.CompareExchange(ref _server, server, null) ?? server).Key == server.Key;
        _log.OtherPrimaryAt = isTaken ? _log.OtherPrimaryAt : _context.Clock.GetUtcNow();
        return isTaken;
    }

    /// <summary>Its entry for the index.</summary>
    /// <param name="cluster">Null if it is unknown.</param>
    /// <param name="refused">See <see cref="NodeSearch.Refused"/>.</param>
    public StreamEnd Describe(ClusterStorage? cluster, List<StreamEnd> refused)
    {
        var end = _log.End;
        end = _context.Clock.GetUtcNow() - end.Gap?.NoticedAt > StreamEnd.GapMemory ? end with { Gap = null } : end;
        if (_server is not null)
        {
            return end with { IsStopped = false };
        }

        var refusal = refused.Find(other => IsMember(other.Subject.Split(':')[0]))?.Problem;
        var hasPods = cluster?.Pods.Any(pod => !pod.IsHelper && pod.Claims.Any(IsMember)) == true;
        return end.IsStopped && refusal is null && _problem is null && !hasPods
            ? end
            : end with
            {
                IsStopped = false,
                Problem = end.Problem ?? refusal ?? _problem ?? "no running primary was found",
            };
    }

    /// <param name="isReplaced">Whether another database runs on its claim.</param>
    public void RetireIfGone(ClusterStorage cluster, bool isReplaced)
    {
        if (Away > s_shortAbsence)
        {
            _retirement = (cluster.Claims.Keys.Any(IsMember), isReplaced) switch
            {
                (false, _) => "its claim was deleted",
                (_, true) => "another database has taken its claim",
                _ => _context.Clock.GetUtcNow() - _log.End.Until > s_longAbsence
                    ? "its server was not found for a day"
                    : null,
            };
        }
    }

    private bool IsMember(string claim) => claim == Claim || DatabaseGroups.AreSiblings(claim, Claim);

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var covering = new BaseWatch(_context, Namespace).RunAsync(() => _log, () => _server is not null, stop.Token);
        try
        {
            while (!await TryFollowAsync(cancellationToken))
            {
                await Task.Delay(5 * s_pause, _context.Clock, cancellationToken);
                _log = _newWriter(_log.End);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await covering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>True if the database is gone; false if the store must be read again.</returns>
    private async Task<bool> TryFollowAsync(CancellationToken cancellationToken)
    {
        await using var log = _log;
        try
        {
            await log.LoadAsync(cancellationToken);
            ILogSource? source = null;
            while (await AwaitServerAsync(log, cancellationToken) is { } server)
            {
                source ??= server.Engine.Log!.CreateSource(log, CacheFile, _context.Clock);
                await FollowAsync(log, source, server, cancellationToken);
            }

            if (log.HasChain)
            {
                log.Open.Facts = log.Open.Facts with { IsRemoved = true };
                await log.EndAsync(_retirement!, cancellationToken);
            }

            if (File.Exists(CacheFile))
            {
                File.Delete(CacheFile);
            }

            return true;
        }
        // This is the top of a background task, which no failure may end.
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Lose(ProblemOf(exception));
            return false;
        }
    }

    /// <returns>Null if the database is gone.</returns>
    private async Task<DatabaseServer?> AwaitServerAsync(LogWriter log, CancellationToken cancellationToken)
    {
        while (_server is null && _retirement is null)
        {
            if (log.HasChain && log.Uploaded.IsCompleted)
            {
                await log.FlushAsync(cancellationToken);
            }

            await Task.Delay(s_pause / 4, _context.Clock, cancellationToken);
        }

        return _server;
    }

    private async Task FollowAsync(
        LogWriter log,
        ILogSource source,
        DatabaseServer server,
        CancellationToken cancellationToken
    )
    {
        _retirement = null;
        try
        {
            // A new connection would only hold more of the server's log.
            await (log.HasChain && log.Open.IsFull ? log.Uploaded : Task.CompletedTask);
            log.Subject = NodeSearch.NameOf(server);
            await source.FollowAsync(server, cancellationToken);
            Lose(null);
        }
        catch (GapException gap)
        {
            await log.EndAsync(gap.Message, cancellationToken);
            await Task.Delay(s_pause, _context.Clock, cancellationToken);
        }
        catch (DrException exception) when (!log.IsBroken)
        {
            Lose(ProblemOf(exception));
        }
    }

    // The searches must not start again at their fastest rate for a server that fails at once.
    private void Lose(string? problem)
    {
        _lostAt =
            problem is not null && _context.Clock.GetUtcNow() - _log.End.Until > s_shortAbsence && problem == _problem
                ? _lostAt
                : _context.Clock.GetTimestamp();
        _problem = problem;
        _server = null;
    }
}
