using Dr.Catalogs;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Retention;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Decides which segments of the databases' logs are still needed, and the backup that they start from.</summary>
internal sealed class LogRetention(SourceStorage storage)
{
    private readonly SegmentReader _segments = new(storage.Store, storage.Layout, storage.Trusted());

    /// <summary>
    /// A chain is kept from the newest point that it continues and that is at least <c>keep</c> old, or else from its first backup. A
    /// chain that ended before then goes entirely.
    /// </summary>
    public async Task<List<KeptLog>> PlanAsync(Catalog catalog, CancellationToken cancellationToken)
    {
        var kept = new List<KeptLog>();
        var index = await StreamIndex.ReadAsync(_segments, cancellationToken);
        CatalogListing? listing = null;
        foreach (var stream in await _segments.Listing.ListStreamsAsync("", cancellationToken))
        {
            listing ??= await catalog.ListAsync(cancellationToken);
            foreach (var chain in await StoredChain.ListAsync(_segments, stream, index?.Index, cancellationToken))
            {
                kept.Add(
                    await DecideAsync(chain, chain.Indexed is null ? chain.Last : index!, listing, cancellationToken)
                );
            }
        }

        return kept;
    }

    public async Task<IReadOnlyList<Finding>> RemoveAsync(List<KeptLog> kept, CancellationToken cancellationToken) =>
        (
            await new SegmentRetention(storage.Layout, _segments, (_, _) => null).RemoveAsync(
                storage.Store,
                kept.ConvertAll(log => log.Decision),
                storage.Clock.GetUtcNow(),
                cancellationToken
            )
        ).Findings;

    /// <param name="newest">The last header that names the chain.</param>
    private async Task<KeptLog> DecideAsync(
        StoredChain chain,
        SegmentHeader newest,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var oldest = storage.Clock.GetUtcNow().AddSeconds(-newest.KeepSeconds);
        if (newest.WrittenAt < oldest)
        {
            return new(new(chain.Segments, null, long.MaxValue), null);
        }

        // If `keep` was raised, the segments of the older points are gone.
        var first = (await _segments.FirstIntactAsync(chain.Segments, chain.Segments.Numbers, cancellationToken))!;
        var bases = (
            from entry in listing.Points
            where entry.State != PointState.Suspect && entry.Point.CompletedAt >= chain.Facts.Since
            let server = chain.BaseIn(VolumesFacts.Of(entry.Point.Manifest).Snapshots)
            where server?.LogEnd?.Offset >= first.From.Offset
            select (entry.Point, Server: server)
        ).ToList();
        if (bases.Find(candidate => candidate.Point.CompletedAt <= oldest) is ({ } point, { } start))
        {
            // A replay needs the log after the backup's position. Readers of the coverage also need the segment with its moment.
            var firstKept = await _segments.SeekAsync(
                chain.Segments,
                header => LogFacts.EndOf(header).IsAfter(start.LogEnd!) || header.Until >= start.Moment,
                cancellationToken
            );
            return new(new(chain.Segments, point.Id, (firstKept ?? chain.Last).Number), null);
        }

        // A restore takes its keys and objects from a point before its moment.
        var earlier = listing.Points.FirstOrDefault(entry =>
            first.Number == 1 && entry.State != PointState.Suspect && entry.Point.CompletedAt <= chain.Last.CoveredFrom
        );
        return new(new(chain.Segments, (earlier?.Point ?? bases.LastOrDefault().Point)?.Id, 0), chain);
    }
}

/// <param name="Whole">Null unless the chain needs its first backup.</param>
internal sealed record KeptLog(ChainDecision Decision, StoredChain? Whole)
{
    public bool Needs(CaptureEntry capture) =>
        Whole is { Last: var last }
        && last.Subject!.Split('/')[0] == capture.Namespace
        && capture.CompletedAt == last.CoveredFrom;
}
