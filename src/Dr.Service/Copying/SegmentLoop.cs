using Dr.Copies;
using Dr.Findings;
using Dr.Segments;

namespace Dr.Service.Copying;

/// <summary>Copies the segments of the sources, or the logs of the databases, as they are stored.</summary>
/// <param name="sources">Those that may get their first segments.</param>
/// <param name="newest">The primary's newest segment of each followed source.</param>
/// <param name="show">Takes the copy's newest segments, and its findings unless the earlier ones still hold.</param>
internal sealed class SegmentLoop(
    IReadOnlyList<string> sources,
    Func<IEnumerable<SegmentHeader>> newest,
    Action<IReadOnlyDictionary<string, SegmentHeader>, IReadOnlyList<Finding>?> show,
    TimeProvider clock
)
{
    // Picks up segments that this process did not see, and a replaced key file.
    private static readonly TimeSpan s_listEvery = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_appendEvery = TimeSpan.FromSeconds(1);

    private readonly ListedSegments _originals = new(sources, clock);
    private readonly ListedSegments _copied = new(sources, clock);
    private bool _isUnfinished;

    public bool Includes(string source) => (source == StreamIndex.Source) == sources.Contains(StreamIndex.Source);

    /// <summary>Returns when both stores are to be listed again.</summary>
    public async Task RunAsync(ObjectCopier objects, CancellationToken cancellationToken)
    {
        var copier = new SegmentCopier(objects, clock) { Includes = Includes };
        var startedAt = clock.GetTimestamp();
        var hasFailed = _isUnfinished;
        _isUnfinished = true;
        await CopyListedAsync(copier, cancellationToken);
        if (hasFailed)
        {
            // The copy may have returned without some of its segments. It is listed in full now, and not for each retry.
            _copied.Forget();
            await CopyListedAsync(copier, cancellationToken);
        }

        // Each of the primary's newest segments is tried once, also if it is damaged or has expired.
        var tried = new Dictionary<string, Digest>(StringComparer.Ordinal);
        using var timer = new PeriodicTimer(s_appendEvery, clock);
        while (clock.GetElapsedTime(startedAt) < s_listEvery && await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (
                var last in newest()
                    .Where(last => Includes(last.Source) && tried.GetValueOrDefault(last.Source) != last.OwnDigest)
            )
            {
                tried[last.Source] = last.OwnDigest;
                if (await copier.AppendAsync(last, cancellationToken) is { } report)
                {
                    show(copier.Newest, report.Findings.Count > 0 ? report.Findings : null);
                }
                else
                {
                    await CopyListedAsync(copier, cancellationToken);
                }
            }
        }

        _isUnfinished = false;
    }

    private async Task CopyListedAsync(SegmentCopier copier, CancellationToken cancellationToken)
    {
        var report = await copier.RunAsync(_originals, _copied, cancellationToken);
        show(copier.Newest, report.Findings);
    }
}
