using Dr.Errors;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Reads the growing end of the logs of databases, for a backup that relies on them. Needs no identity.</summary>
internal sealed class LogTail(SegmentReader segments, FollowerSignals followers, TimeProvider clock)
{
    // The log of a busy database is there at once. An idle one is confirmed only by a later index, and each poll takes two requests.
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(2);

    /// <returns>The bytes that are stored after a backup; null unless a running follower continues it, with the same settings.</returns>
    public async Task<long?> MeasureAsync(StoredServer start, CancellationToken cancellationToken)
    {
        var index = new IndexWatch(segments, clock);
        return
            await FindAsync(start, index, cancellationToken) is { Indexed.Problem: null } chain
            && clock.GetUtcNow() - chain.Until < index.Timeout
            ? Math.Max(0, chain.Last.To.Offset - start.LogEnd!.Offset)
            : null;
    }

    /// <summary>Waits until the log after a backup is stored up to a position.</summary>
    /// <param name="time">When the server had that position. A log that is confirmed until then is that of this server.</param>
    /// <returns>Null if that is the position of the backup.</returns>
    /// <exception cref="SourceUnavailableException">The log has a gap, lags, or lacks a segment.</exception>
    public async Task<LogReplay?> AwaitAsync(
        StoredServer start,
        long position,
        DateTimeOffset time,
        CancellationToken cancellationToken
    )
    {
        followers.Wake(start.Stream);
        var index = new IndexWatch(segments, clock);
        var chain = await FindAsync(start, index, cancellationToken) ?? throw Broken("has a gap");
        var started = clock.GetTimestamp();
        var pause = s_firstPause;
        while (chain.Last.To.Offset < position || chain.Until < CaptureEntry.Truncate(time))
        {
            if (await segments.FirstIntactAsync(chain.Segments, [chain.Last.Number + 1], cancellationToken) is { } next)
            {
                chain = new(chain.Segments, next, null);
            }
            else if (await index.AdvanceAsync(cancellationToken))
            {
                chain = new(
                    chain.Segments,
                    chain.Last,
                    index.Newest!.Index?.Find(start.Stream) is { } end && end.Chain == chain.Last.Chain ? end : null
                );
            }
            else if (chain.Last.Gap is not null || clock.GetElapsedTime(started) > index.Timeout)
            {
                throw Broken("was not stored in time");
            }
            else
            {
                await Task.Delay(pause, clock, cancellationToken);
                pause = new[] { 1.5 * pause, s_longestPause }.Min();
            }
        }

        var begin = start.LogEnd!;
        return !Continues(chain, start) || position < begin.Offset ? throw Broken("has a gap")
            : position == begin.Offset ? null
            : await PlanAsync(chain.Last, begin, begin with { Offset = position }, cancellationToken);
    }

    private static SourceUnavailableException Broken(string what) => new($"its log {what}", "run the backup again");

    // No log has the configuration files.
    private static bool Continues(StoredChain chain, StoredServer start) =>
        chain is { Last: { Gap: null, CoveredFrom: not null }, IsCutOff: false }
        && chain.Facts.Continues(start)
        && chain.Facts.Timeline == start.Member.Timeline
        && !(chain.Facts.Settings?.Changed?.Until > start.Moment);

    private async Task<StoredChain?> FindAsync(
        StoredServer start,
        IndexWatch index,
        CancellationToken cancellationToken
    )
    {
        await index.AwaitAsync(_ => false, null, cancellationToken);
        var chains = await StoredChain.ListAsync(segments, start.Stream, index.Newest?.Index, cancellationToken);
        return chains is [.., { Indexed: not null } newest] && Continues(newest, start) ? newest : null;
    }

    private async Task<LogReplay> PlanAsync(
        SegmentHeader newest,
        LogPlace from,
        LogPlace to,
        CancellationToken cancellationToken
    )
    {
        var chain =
            (await segments.OutlineAsync(newest.Source, cancellationToken)).FirstOrDefault(chain =>
                chain.Id == newest.Chain
            ) ?? throw Broken("is gone");
        var first = await segments.SeekAsync(chain, header => LogFacts.EndOf(header).IsAfter(from), cancellationToken);
        var last = await segments.SeekAsync(chain, header => !to.IsAfter(LogFacts.EndOf(header)), cancellationToken);
        if (first is null || last is null || first.From.Offset > from.Offset)
        {
            throw Broken("lacks a segment");
        }

        var needed = new LogSegments(newest.Source, newest.Chain, first.Number, last.Number, last.OwnDigest);
        return (await NeededLogs.ListAsync(segments, [needed], cancellationToken))(needed)
            ? new(needed, from, to, [], LogFacts.Of(last).FileSize)
            : throw Broken("lacks a segment");
    }
}
