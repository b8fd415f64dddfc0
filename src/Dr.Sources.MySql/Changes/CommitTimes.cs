namespace Dr.Sources.MySql.Changes;

/// <summary>
/// Dates transactions by Dr's clock. A binary log has whole seconds of the server's clock only, so the end of the log is sampled, and a
/// transaction gets the time of the first sample that includes it.
/// </summary>
/// <param name="since">A time at which the log ended at <paramref name="start"/> or before.</param>
internal sealed class CommitTimes(DateTimeOffset since, long start)
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly List<Sample> _samples = [new(since, since, start)];

    public Sample Newest => _samples[^1];

    public void Add(Sample sample) => _samples.Add(sample);

    public void ForgetOlder() => _samples.RemoveRange(0, _samples.Count - 1);

    /// <summary>The last time at which the transaction after that offset was known not to be committed.</summary>
    public DateTimeOffset Before(long after) => (_samples.FindLast(sample => sample.End <= after) ?? _samples[0]).Asked;

    /// <param name="after">The offset that the transaction follows; below the newest sample.</param>
    /// <param name="logged">Its time in the log, which is used if the samples are far apart.</param>
    public DateTimeOffset Of(long after, DateTimeOffset logged)
    {
        var (earliest, latest) = (Before(after), _samples.Find(sample => sample.End > after)!.Answered);
        var byLog = logged + s_second;
        return latest - earliest <= s_second || byLog > latest || byLog <= earliest ? latest : byLog;
    }

    public sealed record Sample(DateTimeOffset Asked, DateTimeOffset Answered, long End);
}
