using Dr.Segments;

namespace Dr.Sources.MySql.Changes;

/// <summary>The time up to which a server has every transaction of its primaries and of its Galera cluster. Pure.</summary>
/// <param name="confirmed">What is already known.</param>
/// <param name="timeout"><see cref="ReplicationProbe.Timeout"/>.</param>
internal sealed class ReplicationProgress(DateTimeOffset confirmed, long serverId, bool isGalera, TimeSpan timeout)
{
    // Stands for the channels that the account cannot read. No real name has a NUL.
    private const string Hidden = "\0";

    private Dictionary<string, ChannelProgress> _channels = [];
    private DateTimeOffset _asked;

    // The last time at which the server had everything, apart from what its channels bring.
    private DateTimeOffset _own = confirmed;
    private bool _isCutOff;

    public int Channels => _channels.Count;

    public DateTimeOffset Confirmed => _channels.Values.Select(channel => channel.Confirmed).Append(_own).Min();

    /// <summary>The same, by the transactions alone that Dr has read so far; null if the server has no channel.</summary>
    public DateTimeOffset? Logged =>
        Channels == 0 ? null : _channels.Values.Select(channel => channel.Logged).Append(_own).Min();

    /// <summary>Null if the server has no channel, and is not cut off.</summary>
    public ReplicaState? State =>
        Channels == 0 && !_isCutOff
            ? null
            : new ReplicaState
            {
                ReadUntil = _asked,
                Channels = Channels,
                Problem = _isCutOff
                    ? "the Galera node is outside the primary component, or cannot catch up with it"
                    : _channels
                        .Values.Select(channel => channel.Problem)
                        .FirstOrDefault(problem => problem is not null),
            };

    /// <param name="asked">A time before the sample was taken.</param>
    public void Observe(ReplicationProbe.Sample sample, DateTimeOffset asked)
    {
        var known = Confirmed;
        var names = sample.IsHiddenReplica ? [Hidden] : sample.Channels.Select(channel => channel.Name);
        _channels = names.ToDictionary(name => name, name => _channels.GetValueOrDefault(name) ?? new(known));
        foreach (var channel in sample.Channels)
        {
            _channels[channel.Name].Observe(channel, asked);
        }

        (_asked, _isCutOff, _own) = (asked, sample.IsCutOff, sample.IsCutOff ? _own : asked);
    }

    /// <summary>Whether a transaction may have been committed on another server first. Galera's nodes may share one ID.</summary>
    public bool IsReplicated(long origin) => isGalera || (Channels > 0 && origin != serverId);

    /// <inheritdoc cref="ChannelProgress.Read"/>
    /// <param name="origin">The ID of the server that committed it first.</param>
    public void Read(long origin, DateTimeOffset logged, DateTimeOffset arrived)
    {
        // A primary also passes on the transactions of other servers. With several channels, the log does not show which brought those.
        var channel =
            Channels == 1 && !isGalera
                ? _channels.Values.First()
                : _channels.Values.FirstOrDefault(channel => channel.Channel?.PrimaryId == origin);
        if (origin != serverId)
        {
            channel?.Read(logged, arrived);
        }
    }

    /// <inheritdoc cref="ChannelProgress.ConfirmIdle"/>
    public void ConfirmIdle()
    {
        foreach (var channel in _channels.Values)
        {
            channel.ConfirmIdle(timeout);
        }
    }
}
