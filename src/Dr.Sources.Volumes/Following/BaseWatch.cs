using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Following;

/// <summary>Has a namespace backed up whenever a new chain of one of its databases continues no backup yet.</summary>
internal sealed class BaseWatch(SourceContext context, string space)
{
    private const int MaxRead = 3;

    // Doubles with each recent request, so that constant gaps or a failing backup do not keep the nodes busy.
    private static readonly TimeSpan s_firstWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(30);

    private DateTimeOffset _requestedAt;
    private TimeSpan _wait;

    /// <summary>Returns only by cancellation.</summary>
    public async Task RunAsync(Func<LogWriter> writer, Func<bool> isRunning, CancellationToken cancellationToken)
    {
        while (true)
        {
            var pause = TimeSpan.FromSeconds(1);
            if (writer() is { Last: { CoveredFrom: null, Gap: null } last } log)
            {
                pause = new[]
                {
                    pause + ((context.Clock.GetUtcNow() - last.Chain.Time).Duration() / 20),
                    s_longestPause,
                }.Min();
                try
                {
                    if (!await TryCoverAsync(log, last, cancellationToken) && isRunning())
                    {
                        Request();
                    }
                }
                catch (DrException)
                {
                    // The store or the queue is down, which has an alert of its own.
                }
            }

            await Task.Delay(pause, context.Clock, cancellationToken);
        }
    }

    private async Task<bool> TryCoverAsync(LogWriter log, SegmentHeader last, CancellationToken cancellationToken)
    {
        var facts = LogFacts.Of(last);
        var captures = CaptureLog.Of(context.RequiredStorage);
        var entries = (await captures.ListAsync(space, cancellationToken))[space]
            .Where(entry => entry.Kind != CaptureKind.Failed && entry.CompletedAt >= facts.Since);
        await foreach (
            var (entry, capture) in captures.FindAllAsync(entries.Take(MaxRead).Reverse(), cancellationToken)
        )
        {
            if (
                StoredServer
                    .In(capture?.Snapshots() ?? [])
                    .FirstOrDefault(server => server.Stream == last.Source && facts.Continues(server)) is
                { } found
            )
            {
                log.Cover(last.Chain, entry.CompletedAt, found.LogEnd!);
                return true;
            }
        }

        return false;
    }

    private void Request()
    {
        var since = (context.Clock.GetUtcNow() - _requestedAt).Duration();
        if (since >= _wait)
        {
            _wait = since > 2 * (_wait + s_longestPause) ? s_firstWait : new[] { 2 * _wait, s_longestWait }.Min();
            _requestedAt = context.Clock.GetUtcNow();
            context.Jobs!.Enqueue(space);
        }
    }
}
