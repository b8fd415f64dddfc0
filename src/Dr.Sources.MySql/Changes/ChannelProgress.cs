using Dr.Sources.MySql.Capture;

namespace Dr.Sources.MySql.Changes;

/// <summary>
/// The time up to which a replica has every transaction of one primary. Running threads and a lag of zero do not show that: a replica
/// reports both while it is cut off, and while it waits for a backlog to arrive.
/// </summary>
/// <param name="confirmed">What is already known.</param>
internal sealed class ChannelProgress(DateTimeOffset confirmed)
{
    // After a partition, old heartbeats arrive just before the transactions that were sent after them.
    private static readonly TimeSpan s_quietAfterHeartbeat = TimeSpan.FromMilliseconds(500);

    // Longer than a healthy replica takes with the default slave_net_timeout, and shorter than the lag that raises an alert.
    private static readonly TimeSpan s_usualLag = TimeSpan.FromSeconds(100);

    private DateTimeOffset _asked;
    private DateTimeOffset _runningSince;
    private DateTimeOffset _lastArrival;
    private Claim? _heartbeat;
    private Claim? _unapplied;

    /// <summary>As of the newest sample; null if the account cannot read it.</summary>
    public ReplicaChannel? Channel { get; private set; }

    public DateTimeOffset Confirmed { get; private set; } = confirmed;

    /// <summary>The same, by the transactions alone that Dr has read so far.</summary>
    public DateTimeOffset Logged { get; private set; } = confirmed;

    /// <summary>Null if replication works.</summary>
    public string? Problem =>
        Channel switch
        {
            null =>
                "the server is or was a replica, and the account cannot read the replica status: GRANT SLAVE MONITOR ON *.*",
            { WhyStopped: { } why } => $"replication from {Channel.Primary} is stopped: {why}",
            _ when !IsLate => null,
            { DelaySeconds: > 0 and var delay } => $"replication from {Channel.Primary} is delayed by {delay} s",
            _ when Channel.Applied != Channel.Received || _asked - _lastArrival < s_usualLag =>
                $"the replica is behind {Channel.Primary}",
            _ =>
                $"no change or heartbeat has arrived from {Channel.Primary}: check the network and the heartbeat period",
        };

    private bool IsLate =>
        Channel?.SecondsBehind > s_usualLag.TotalSeconds || _asked - Later(Confirmed, _runningSince) > s_usualLag;

    /// <summary>A primary sends a heartbeat only when it has nothing else to send.</summary>
    /// <param name="asked">A time before the status was read.</param>
    public void Observe(ReplicaChannel now, DateTimeOffset asked)
    {
        var before = Channel;
        var askedBefore = _asked;
        (Channel, _asked) = (now, asked);
        if (before is not { WhyStopped: null } || now.WhyStopped is not null || now.PrimaryId != before.PrimaryId)
        {
            (_runningSince, _heartbeat, _unapplied) = (asked, null, null);
            return;
        }

        if (now.Received != before.Received)
        {
            _heartbeat = null;
        }
        else if (_heartbeat is { } quiet && asked - quiet.Seen >= s_quietAfterHeartbeat)
        {
            Add(quiet);
            _heartbeat = null;
        }
        else if (now.Heartbeats > before.Heartbeats)
        {
            _heartbeat ??= new Claim(askedBefore, now.Received, asked);
        }

        ConfirmApplied();
    }

    /// <summary>The log is in commit order, so all that was committed before a transaction began precedes it.</summary>
    /// <param name="logged">The time of a transaction on the primary.</param>
    /// <param name="arrived">When Dr first saw it on the replica.</param>
    public void Read(DateTimeOffset logged, DateTimeOffset arrived)
    {
        Logged = Later(Logged, logged < arrived ? logged : arrived);
        (Confirmed, _lastArrival) = (Later(Confirmed, Logged), arrived);
    }

    /// <summary>
    /// A replica disconnects if it receives nothing for the timeout. So if it has stayed connected and no transaction has come, the
    /// primary was idle, or sent only what the replica skips. This needs no access to the heartbeats.
    /// </summary>
    /// <remarks>Call it after <see cref="Read"/> has had every transaction up to the newest sample.</remarks>
    public void ConfirmIdle(TimeSpan timeout)
    {
        if (Channel is { WhyStopped: null } && _asked - timeout >= Later(_runningSince, _lastArrival))
        {
            Add(new Claim(_asked - timeout, Channel.Received, _asked));
            ConfirmApplied();
        }
    }

    // The oldest claim is kept, because a replica that is always behind would never reach the newest.
    private void Add(Claim claim) =>
        _unapplied =
            _unapplied is null || (_unapplied.Received == claim.Received && claim.Time > _unapplied.Time)
                ? claim
                : _unapplied;

    private void ConfirmApplied()
    {
        if (_unapplied is { } claim && Channel!.Applied.CompareTo(claim.Received) >= 0)
        {
            (Confirmed, _unapplied) = (Later(Confirmed, claim.Time), null);
        }
    }

    private static DateTimeOffset Later(DateTimeOffset first, DateTimeOffset second) => first > second ? first : second;

    /// <summary>All that the primary had committed by a time ends at a position of its log.</summary>
    private sealed record Claim(DateTimeOffset Time, (long File, long Offset) Received, DateTimeOffset Seen);
}
