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

    private readonly CaptureRequests _requests = new(context.Clock, () => context.Jobs!.Enqueue(space));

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
                    CaptureRequests.LongestPause,
                }.Min();
                try
                {
                    if (!await TryCoverAsync(log, last, cancellationToken) && isRunning())
                    {
                        _requests.RequestIfDue();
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
}
