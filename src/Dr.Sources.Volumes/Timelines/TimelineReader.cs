using System.Collections.Concurrent;
using Dr.Catalogs;
using Dr.Segments;
using Dr.Signing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Logs;
using Dr.Stores;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Reads timelines from a store. A store may have ten thousand captures, so it reads only those that a question needs, each once.</summary>
internal sealed class TimelineReader(IObjectReader store, StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    private const int AtOnce = 32;

    private readonly CaptureLog _log = new(store, layout, trusted);
    private readonly ConcurrentDictionary<CaptureEntry, CaptureBackup> _read = new();

    public SegmentReader Segments { get; } = new(store, layout, trusted);

    /// <summary>The one application that is read; null for all.</summary>
    public string? Application { get; init; }

    /// <param name="wanted">The captures to read. It is asked again until it names no more that are unread.</param>
    public async Task<List<ApplicationTimeline>> ReadAsync(
        CatalogListing listing,
        Func<ApplicationTimeline, IEnumerable<CaptureBackup>> wanted,
        CancellationToken cancellationToken
    ) => await ReadAsync(listing, [], wanted, cancellationToken);

    /// <summary>The same with the logs of the databases, for retention.</summary>
    public async Task<List<ApplicationTimeline>> ReadWithLogsAsync(
        CatalogListing listing,
        Func<ApplicationTimeline, IEnumerable<CaptureBackup>> wanted,
        CancellationToken cancellationToken
    )
    {
        var index = await StreamIndex.ReadAsync(Segments, cancellationToken);
        var logs = new List<StoredLog>();
        foreach (var stream in await ListStreamsAsync(cancellationToken))
        {
            foreach (var chain in await StoredChain.ListAsync(Segments, stream, index?.Index, cancellationToken))
            {
                var first = await Segments.FirstIntactAsync(chain.Segments, chain.Segments.Numbers, cancellationToken);
                logs.Add(new(chain, first ?? chain.Last, chain.Indexed is null ? chain.Last : index!));
            }
        }
        return await ReadAsync(listing, logs, wanted, cancellationToken);
    }

    public Task<IReadOnlyList<string>> ListStreamsAsync(CancellationToken cancellationToken) =>
        Segments.Listing.ListStreamsAsync(Application is null ? "" : $"{Application}.", cancellationToken);

    private async Task<List<ApplicationTimeline>> ReadAsync(
        CatalogListing listing,
        List<StoredLog> logs,
        Func<ApplicationTimeline, IEnumerable<CaptureBackup>> wanted,
        CancellationToken cancellationToken
    )
    {
        var entries = (await _log.ListAsync(Application, cancellationToken)).SelectMany(same => same);
        var timelines = TimelineSet.Of(listing, entries.Select(Known), logs, Application);
        // By repository. Each is listed after the captures, and so has all snapshots that they name.
        var snapshots = new ConcurrentDictionary<string, Lazy<Task<Dictionary<ResticFile, long>>>>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        while (timelines.SelectMany(wanted).Where(capture => !capture.IsRead).Distinct().ToList() is [_, ..] unread)
        {
            await Parallel.ForEachAsync(
                unread.Select(capture => capture.Entry),
                options,
                async (entry, _) => _read[entry] = CaptureBackup.Read(entry, await FindCompleteAsync(entry))
            );
            timelines = timelines.ConvertAll(timeline =>
                timeline with
                {
                    Captures = [.. timeline.Captures.Select(capture => Known(capture.Entry))],
                }
            );
        }
        return timelines;

        async Task<NamespaceCapture?> FindCompleteAsync(CaptureEntry entry)
        {
            var capture = await FindAsync(entry, cancellationToken);
            foreach (var snapshot in capture?.Snapshots() ?? [])
            {
                var stored = await snapshots.GetOrAdd(snapshot.Repository, ListSnapshots).Value;
                if (!stored.ContainsKey(new(ResticFile.Snapshots, snapshot.Snapshot)))
                {
                    return null;
                }
            }
            return capture is { IsRepositoryLost: false } ? capture : null;
        }

        Lazy<Task<Dictionary<ResticFile, long>>> ListSnapshots(string repository) =>
            new(() => new ResticFiles(store, layout, repository).ListAsync(ResticFile.Snapshots, cancellationToken));
    }

    private CaptureBackup Known(CaptureEntry entry) => _read.GetValueOrDefault(entry) ?? new(entry);

    private async Task<NamespaceCapture?> FindAsync(CaptureEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            return await _log.FindAsync(entry, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsArchived)
        {
            return null;
        }
    }
}
