using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Converts the times in the WAL to Dr's clock, and finds the time up to which all commits have been read. Pure.</summary>
/// <param name="startedAt">Of the server, by its own clock.</param>
/// <param name="last">The last record of an earlier connection; null if there is none.</param>
internal sealed class CommitClock(DateTimeOffset startedAt, LogRecord? last)
{
    // An hour, for as long as the store is down.
    private const int MaxPolls = 3600;

    // Between two polls. NTP slews a clock by at most half of that in a second.
    private static readonly TimeSpan s_drift = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(250);

    private readonly Queue<WalPoll> _unconfirmed = new();
    private (TimeSpan Least, TimeSpan Most)? _skew;
    private DateTimeOffset _connectedAt;
    private bool _hasOtherSkew;

    // Until its shutdown, the records are those of the earlier server, which may have run on another node.
    private LogRecord? _earlier = last is { IsShutdown: false } && last.ServerStart != startedAt ? last : null;

    /// <summary>Of the server that has written the next record.</summary>
    public DateTimeOffset ServerStart => _earlier?.ServerStart ?? startedAt;

    /// <inheritdoc cref="ServerStart"/>
    public TimeSpan Skew => _earlier?.Skew ?? OwnSkew;

    // Clocks are usually synchronized better than a round trip can show.
    private TimeSpan OwnSkew =>
        _skew is var (least, most) && (least > TimeSpan.Zero || most < TimeSpan.Zero)
            ? (least + most) / 2
            : TimeSpan.Zero;

    public void Add(WalPoll poll, OpenSegment open)
    {
        var least = poll.ServerTime - poll.AnsweredAt;
        var most = poll.ServerTime - poll.AskedAt;
        var (knownLeast, knownMost) = _skew ?? (last?.Skew ?? least, last?.Skew ?? most);
        var hasStepped = least - knownMost > s_step || knownLeast - most > s_step;
        if (hasStepped && (_skew is not null || last?.ServerStart == startedAt))
        {
            open.MarkInexact(open.Until.AddMilliseconds(1), poll.AnsweredAt);
        }

        if (_skew is null)
        {
            _connectedAt = poll.AnsweredAt;
            _hasOtherSkew = hasStepped;
        }

        var narrowed = (Least: Max(least, knownLeast - s_drift), Most: -Max(-most, -knownMost - s_drift));
        _skew = _skew is not null && narrowed.Least <= narrowed.Most ? narrowed : (least, most);
        if (_unconfirmed.Count < MaxPolls)
        {
            _unconfirmed.Enqueue(poll);
        }
    }

    /// <summary>The records that follow are those of the connected server.</summary>
    public void Restarted() => _earlier = null;

    /// <param name="time">Of the next commit, by the clock of its server.</param>
    /// <param name="now">By Dr's clock.</param>
    public DateTimeOffset Convert(DateTimeOffset time, long end, OpenSegment open, DateTimeOffset now)
    {
        var latest = now;
        foreach (var poll in _unconfirmed)
        {
            if (poll.Inserted >= end)
            {
                latest = poll.AnsweredAt;
                break;
            }
        }

        // A third server, whose clock Dr has never seen, has run in between.
        if (time - Skew > latest + s_step || (_hasOtherSkew && _earlier is null && time < startedAt))
        {
            open.MarkInexact(open.Until.AddMilliseconds(1), _connectedAt);
        }

        return time - Skew < latest ? time - Skew : latest;
    }

    /// <summary>Confirms the time of each poll whose WAL has been read, and of each before a time.</summary>
    public void Confirm(OpenSegment open, DateTimeOffset? writtenUntil = null)
    {
        while (_unconfirmed.TryPeek(out var poll) && (poll.Inserted <= open.Position || poll.AskedAt <= writtenUntil))
        {
            open.Confirm(_unconfirmed.Dequeue().AskedAt);
        }
    }

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
