using Dr.Application.Continuous;
using Dr.Findings;
using Dr.Segments;
using Dr.Service.Logging;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Following;

/// <summary>Shows and logs what happens to one followed source, and asks for a point when it needs one.</summary>
/// <param name="requestPoint">Queues a backup of the cluster.</param>
/// <param name="chainStarted">Called when a new chain is seen.</param>
internal sealed class FollowObserver(
    ClusterName cluster,
    string source,
    FollowTracker tracker,
    Action requestPoint,
    Action chainStarted,
    TimeProvider clock,
    ILogger logger
) : IFollowerObserver
{
    // Doubles up to an hour, so that a source with constant gaps or a failing backup does not fill the store.
    private static readonly TimeSpan s_firstWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromHours(1);

    private DateTimeOffset _requested;
    private TimeSpan _wait;
    private bool _isWriting;

    public void Seen(SegmentHeader header, bool isOwn)
    {
        var before = tracker.Change(
            cluster,
            source,
            status =>
                status with
                {
                    Newest = header,
                    Since = header.Until == SegmentHeader.UnknownTime ? header.Chain.Time : header.Until,
                    Gap = header.Gap is null || status.Gap?.Chain == header.Chain ? status.Gap : header,
                    Problem = isOwn || header.Number > status.Newest?.Number ? header.Replica?.Problem : status.Problem,
                    IsBlocked = status.IsBlocked && !isOwn,
                }
        );
        if (header.Gap is { } gap && before.Gap?.Chain != header.Chain)
        {
            logger.ChangesGap(source, $"{cluster}", gap);
        }
        else if (isOwn && !_isWriting)
        {
            logger.ChangesFollowed(source, $"{cluster}", $"{header.Chain}");
        }

        _isWriting = isOwn && header.Gap is null;
        if (header.Gap is null && before.CoveredFrom is null)
        {
            chainStarted();
        }
    }

    public void NeedsPoint()
    {
        Stop("it waits for a new recovery point");
        var since = clock.GetUtcNow() - _requested;
        if (since >= _wait)
        {
            _wait = since > 2 * s_longestWait ? s_firstWait : new[] { 2 * _wait, s_longestWait }.Min();
            _requested = clock.GetUtcNow();
            requestPoint();
        }
    }

    public void Blocked(Finding obstacle)
    {
        tracker.Change(cluster, source, status => status with { IsBlocked = true });
        Stop($"{obstacle.Subject} {obstacle.Message}");
    }

    public void Failed(Exception exception) => Stop(exception.Message);

    private void Stop(string why)
    {
        _isWriting = false;
        if (tracker.Change(cluster, source, status => status with { Problem = why }).Problem != why)
        {
            logger.ChangesNotFollowed(source, $"{cluster}", why);
        }
    }
}
