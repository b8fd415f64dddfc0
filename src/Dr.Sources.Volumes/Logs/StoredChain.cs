using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>One chain of a database's log.</summary>
/// <param name="Last">Its last intact segment.</param>
/// <param name="Indexed">Null unless the newest index names this chain.</param>
internal sealed record StoredChain(SegmentChain Segments, SegmentHeader Last, StreamEnd? Indexed)
{
    public LogFacts Facts { get; } = LogFacts.Of(Last);

    /// <summary>It has every transaction that was committed by this time.</summary>
    public DateTimeOffset Until =>
        Indexed?.Number == Last.Number && Indexed.Until > Last.Until ? Indexed.Until : Last.Until;

    /// <summary>Later segments were stored, and are missing or damaged.</summary>
    public bool IsCutOff => Math.Max(Indexed?.Number ?? 0, Segments.Numbers[^1]) > Last.Number;

    /// <summary>Oldest first. A chain without any intact segment is left out.</summary>
    /// <param name="index">Read before this call, because the chains grow meanwhile.</param>
    public static async Task<List<StoredChain>> ListAsync(
        SegmentReader segments,
        string stream,
        StreamIndex? index,
        CancellationToken cancellationToken
    )
    {
        var chains = new List<StoredChain>();
        var end = index?.Find(stream);
        foreach (var chain in await segments.OutlineAsync(stream, cancellationToken))
        {
            if (await segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken) is { } last)
            {
                chains.Add(new(chain, last, end?.Chain == chain.Id ? end : null));
            }
        }

        return chains;
    }

    /// <summary>The backup among some snapshots that it continues; null if there is none.</summary>
    public StoredServer? BaseIn(IEnumerable<VolumeSnapshot> snapshots) =>
        StoredServer
            .In(snapshots)
            .FirstOrDefault(server =>
                server.Moment <= Until && Facts.Continues(server) && server.Stream == Segments.Source
            );

    /// <summary>The first intact segment that ends after a position; null if none does.</summary>
    public Task<SegmentHeader?> SeekAsync(
        SegmentReader segments,
        LogPlace place,
        CancellationToken cancellationToken
    ) => segments.SeekAsync(Segments, header => LogFacts.EndOf(header).IsAfter(place), cancellationToken);
}
