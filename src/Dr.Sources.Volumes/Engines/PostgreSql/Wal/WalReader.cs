using System.Buffers;
using Dr.Node.Protocol;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Copies the WAL of one primary into its log, until the server ends. It reads more often than the log is stored.</summary>
internal sealed class WalReader
{
    private const int BufferSize = 512 << 10;

    // The fastest of them measures the server's clock.
    private const int FirstPolls = 4;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longShutdown = TimeSpan.FromSeconds(5);

    private readonly WalSession _session;
    private readonly LogWriter _log;
    private readonly EventFinder _events;
    private readonly TimeProvider _clock;
    private readonly CommitClock _times;
    private readonly WalScanner _scanner;
    private readonly SettingsWatch _settings;
    private readonly Queue<LogBranch> _forks = new();
    private long _flushed;
    private long _furthest;
    private long? _failedAt;

    private WalReader(WalServer server, WalSession session, LogWriter log, EventFinder events, TimeProvider clock)
    {
        _session = session;
        _log = log;
        _events = events;
        _clock = clock;
        _times = new(server.StartedAt, log.Open.Facts.LastRecord);
        _scanner = new(server.Layout, log, events, _times);
        _scanner.Rewind();
        _settings = new(log);
    }

    private enum Progress
    {
        Behind,
        AtLimit,
        AtEnd,
    }

    /// <inheritdoc cref="Databases.ILogSource.FollowAsync" path="/exception"/>
    public static async Task FollowAsync(
        WalServer server,
        LogWriter log,
        EventFinder events,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        await using var session = new WalSession(server, clock);
        await session.OpenAsync(cancellationToken);
        var poll = await session.PollAsync(null, cancellationToken) ?? throw session.Lost();
        List<LogBranch> forks = [];
        if (log.HasChain)
        {
            forks = await new WalContinuity(server, session, log.Fingerprints).VerifyAsync(
                log.Open,
                poll,
                cancellationToken
            );
        }
        else
        {
            events.Reset();
            events.Catalog.Clear();
            var facts = new LogFacts(
                poll.AnsweredAt,
                server.Layout.SegmentSize,
                [new(server.Timeline, poll.Inserted, server.Claim)]
            );
            await log.BeginAsync(new(server.Server.Member!.Group, poll.Inserted), facts, cancellationToken);
        }

        try
        {
            await new WalReader(server, session, log, events, clock).RunAsync(forks, cancellationToken);
        }
        finally
        {
            events.MoveTo(log.Open);
        }
    }

    private async Task RunAsync(List<LogBranch> forks, CancellationToken cancellationToken)
    {
        forks.ForEach(_forks.Enqueue);
        for (var count = 0; count < FirstPolls; count++)
        {
            await PollAsync(cancellationToken);
        }

        while (true)
        {
            var awaited = _log.Awaited;
            var poll = await PollAsync(cancellationToken);
            var progress = await ReadAsync(poll?.Flushed ?? long.MaxValue, cancellationToken);
            if (poll is not null)
            {
                Confirm(poll, progress);
                await _events.Catalog.RefreshAsync(_session, [], cancellationToken);
            }
            else if (progress == Progress.AtEnd && _session.Answer.State == WalState.Ended)
            {
                ConfirmEnd();
                return;
            }
            else if (progress == Progress.AtEnd && _log.OtherPrimaryAt > _log.Open.Until + s_longShutdown)
            {
                // A shutdown can wait for ever, such as for an archive, while a replica takes over.
                return;
            }

            await StoreAsync(cancellationToken);
            if (progress != Progress.Behind || _log.Open.IsFull)
            {
                var pause = Task.Delay(poll is null ? s_interval / 5 : s_interval, _clock, cancellationToken);
                await Task.WhenAny(pause, _log.Open.IsFull ? _log.Uploaded : awaited);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    /// <returns>Null if the server stops, or has ended. Its files still have the rest.</returns>
    private async Task<WalPoll?> PollAsync(CancellationToken cancellationToken)
    {
        if (await _session.PollAsync(_log.Open.Position, cancellationToken) is not { } poll)
        {
            return _session.Answer.State is WalState.Stopping or WalState.Ended && _forks.Count == 0 && _flushed > 0
                ? null
                : throw _session.Lost();
        }

        WalContinuity.RequireSteadyClock(_log.Open, poll);
        _times.Add(poll, _log.Open);
        _settings.Add(poll);
        _flushed = poll.Flushed;
        return poll;
    }

    private async Task<Progress> ReadAsync(long flushed, CancellationToken cancellationToken)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        try
        {
            var started = _clock.GetTimestamp();
            while (!_log.Open.IsFull && _clock.GetElapsedTime(started) < s_interval)
            {
                if (_forks.TryPeek(out var fork) && _log.Open.Position >= fork.Start)
                {
                    await _scanner.ForkAsync(_forks.Dequeue(), cancellationToken);
                    continue;
                }

                var limit = fork?.Start ?? flushed;
                if (_scanner.Next >= limit)
                {
                    return fork is null ? Progress.AtLimit : Progress.AtEnd;
                }

                var count = await _session.ReadAsync(_scanner.Next, limit, buffer, cancellationToken);
                if (count == 0 || !_scanner.Add(buffer.AsSpan(0, count), _clock.GetUtcNow()))
                {
                    _furthest = _scanner.Next;
                    _scanner.Rewind();
                    return Progress.AtEnd;
                }
            }

            return Progress.Behind;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void Confirm(WalPoll poll, Progress progress)
    {
        // The first failure may be due to the end of the server.
        var open = _log.Open;
        if (progress == Progress.AtEnd && _failedAt == open.Position)
        {
            throw new GapException("its server has removed WAL that Dr had not stored, or that WAL is damaged");
        }

        _failedAt = progress == Progress.AtEnd ? open.Position : null;
        if (_forks.Count == 0 && !_events.Drops.IsUnderWay)
        {
            // The records of an open transaction may stay unwritten for long.
            _times.Confirm(open, progress == Progress.AtLimit ? poll.AskedAt - _session.WriteDelay : null);
            open.Facts = open.Facts with { IsStopped = false };
        }
    }

    private void ConfirmEnd()
    {
        if (_furthest >= Math.Max(_flushed, _session.Answer.End) && !_events.Drops.IsUnderWay)
        {
            var open = _log.Open;
            open.Confirm(_session.AskedAt - _session.Answer.EndedAgo);
            open.Confirm(open.Facts.LastCommit?.Time ?? open.Until);
            open.Facts = open.Facts with { IsStopped = true };
        }
    }

    private async Task StoreAsync(CancellationToken cancellationToken)
    {
        if (_log.IsDue)
        {
            await _events.Catalog.RefreshAsync(_session, _events.Needed, cancellationToken);
            _events.MoveTo(_log.Open);
            await _log.FlushAsync(cancellationToken);
        }

        if (_log.Last is { } stored && stored.To.Offset <= _log.Open.Position)
        {
            await _session.ReleaseAsync(stored.To.Offset, cancellationToken);
        }
    }
}
