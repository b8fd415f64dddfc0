namespace Dr.Sources.Volumes.Following;

/// <summary>Spaces the requests for a backup, so that constant gaps or a failing backup do not keep the nodes busy.</summary>
/// <param name="tryEnqueue">False if a backup is already running or the schedule is paused. The wait does not grow then.</param>
internal sealed class CaptureRequests(TimeProvider clock, Func<bool> tryEnqueue)
{
    /// <summary>The longest time between two calls while a backup is needed.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_firstWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromHours(1);

    private DateTimeOffset _requestedAt;

    // Doubles with each recent request that queues a backup or finds one queued.
    private TimeSpan _wait;

    public void RequestIfDue()
    {
        var since = (clock.GetUtcNow() - _requestedAt).Duration();
        if (since < _wait)
        {
            return;
        }

        var isRecent = since <= 2 * (_wait + LongestPause);
        _requestedAt = clock.GetUtcNow();
        _wait = isRecent ? _wait : s_firstWait;
        if (tryEnqueue() && isRecent)
        {
            _wait = new[] { 2 * _wait, s_longestWait }.Min();
        }
    }
}
