namespace Dr.Sources.MySql.Changes;

/// <summary>
/// Dates transactions by Dr's clock. A binary log has whole seconds of the server's clock only, so the end of the log is sampled, and a
/// transaction gets the time of the first sample that includes it. One that arrives late from another server keeps its time there.
/// </summary>
/// <param name="first">The log ended at its offset or before.</param>
internal sealed class CommitTimes(CommitTimes.Sample first)
{
    /// <summary>Of the times in a binary log.</summary>
    public static readonly TimeSpan Resolution = TimeSpan.FromSeconds(1);

    private readonly List<Sample> _samples = [first];
    private readonly Dictionary<long, DateTimeOffset> _lastOfOrigin = [];

    public Sample Newest => _samples[^1];

    public void Add(Sample sample) => _samples.Add(sample);

    /// <param name="confirmed">Replaces that of the newest sample.</param>
    public void ForgetOlder(DateTimeOffset confirmed)
    {
        _samples.RemoveRange(0, _samples.Count - 1);
        _samples[0] = _samples[0] with { Confirmed = confirmed };
    }

    /// <summary>The last sample without the transaction after that offset.</summary>
    public Sample Before(long after) => _samples.FindLast(sample => sample.End <= after) ?? _samples[0];

    /// <summary>The first sample with the transaction after that offset, which is below the newest sample.</summary>
    public Sample With(long after) => _samples.Find(sample => sample.End > after)!;

    /// <param name="after">The offset that the transaction follows; below the newest sample.</param>
    /// <param name="logged">Its time in the log, which is used if the samples are far apart.</param>
    public DateTimeOffset Of(long after, DateTimeOffset logged)
    {
        var earliest = Before(after).Asked;
        var latest = With(after).Answered;
        var byLog = logged + Resolution;
        return latest - earliest <= Resolution || byLog > latest || byLog <= earliest ? latest : byLog;
    }

    /// <summary>The same for a transaction that another server committed first. It may have arrived any time later.</summary>
    /// <param name="origin">The ID of that server, whose transactions are in commit order.</param>
    public DateTimeOffset OfReplicated(long after, DateTimeOffset logged, long origin)
    {
        var earliest = Before(after).Confirmed;
        var latest = With(after).Answered;
        var byLog = logged + Resolution;
        // The log has the time at which a statement began, which may be long before its commit.
        var estimate = new[] { byLog, earliest.AddMicroseconds(1), _lastOfOrigin.GetValueOrDefault(origin) }.Max();
        return _lastOfOrigin[origin] = latest - earliest <= Resolution || estimate > latest ? latest : estimate;
    }

    /// <param name="Confirmed">The log has all that any primary had committed by then. Without replication, it is <paramref name="Asked"/>.</param>
    public sealed record Sample(DateTimeOffset Asked, DateTimeOffset Answered, long End, DateTimeOffset Confirmed);
}
