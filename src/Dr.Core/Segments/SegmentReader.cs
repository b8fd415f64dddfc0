using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Dr.Errors;
using Dr.Pipelines;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Segments;

/// <summary>Lists and verifies the segments of one cluster. Read-only.</summary>
public sealed class SegmentReader(IObjectReader reader, StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    // A header has about 800 bytes.
    private const int MaxHeaderBytes = 16 << 10;

    // An index has about 250 bytes for each database, and no data.
    private const int MaxIndexBytes = 1 << 20;

    // A day has 8,640 segments, and each request to a remote store takes tens of milliseconds.
    internal const int AtOnce = 64;

    public ClusterName Cluster => layout.Cluster;

    /// <summary>Null to read the store each time.</summary>
    public SegmentCache? Cache { get; init; }

    public SegmentListing Listing { get; } = new(reader, layout);

    /// <inheritdoc cref="SegmentListing.OutlineAsync(string, CancellationToken)"/>
    public Task<IReadOnlyList<SegmentChain>> OutlineAsync(string? source, CancellationToken cancellationToken) =>
        Listing.OutlineAsync(source, cancellationToken);

    /// <summary>The chains of one source. Numbers before that time may be an outline; the later ones are exact.</summary>
    public Task<IReadOnlyList<SegmentChain>> ListSinceAsync(
        string source,
        DateTimeOffset since,
        CancellationToken cancellationToken
    ) => new RecentListing(this, since).ListAsync(source, cancellationToken);

    /// <exception cref="IntegrityException">The segment is missing, changed, or belongs elsewhere.</exception>
    public async Task<SegmentHeader> ReadAsync(SegmentChain chain, long number, CancellationToken cancellationToken)
    {
        var key = layout.Segment(chain.Source, chain.Id, number);
        var isIndex = chain.Source == StreamIndex.Source;
        var cache = !isIndex && Cache is { IsFilling: true } ? Cache : null;
        var maxBytes = isIndex ? MaxIndexBytes : MaxHeaderBytes;
        var start = new MemoryStream();
        await using var stored = await OpenAsync(
            key,
            0,
            cache is null ? maxBytes : SegmentCache.LargeSegment,
            cancellationToken
        );
        await stored.CopyToAsync(start, MaxHeaderBytes, cancellationToken);
        var content = start.GetBuffer().AsSpan(0, (int)start.Length);
        cache?.Add(key, content);
        return Parse(chain, number, content);
    }

    /// <summary>Reads a whole segment with one request.</summary>
    /// <param name="copy">Empty. It is left at the start of the sealed data.</param>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    internal async Task<SegmentHeader> FetchAsync(
        SegmentChain chain,
        long number,
        Stream copy,
        CancellationToken cancellationToken
    )
    {
        var key = layout.Segment(chain.Source, chain.Id, number);
        await using var stored = await OpenAsync(key, 0, null, cancellationToken);
        await stored.CopyToAsync(copy, MaxHeaderBytes, cancellationToken);
        var cache = copy.Length < SegmentCache.LargeSegment ? Cache : null;
        var start = new byte[cache is null ? Math.Min(copy.Length, MaxHeaderBytes) : copy.Length];
        copy.Position = 0;
        await copy.ReadExactlyAsync(start, cancellationToken);
        cache?.Add(key, start);
        var header = Parse(chain, number, start);
        copy.Position = header.DataOffset;
        return header;
    }

    /// <summary>Verifies the header and the sealed data of a segment. Needs no identity.</summary>
    /// <returns>The header, and the digest of the whole object.</returns>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    internal async Task<(SegmentHeader Header, Digest Digest)> VerifyAsync(
        SegmentChain chain,
        long number,
        CancellationToken cancellationToken
    )
    {
        var key = layout.Segment(chain.Source, chain.Id, number);
        var header = await ReadAsync(chain, number, cancellationToken);
        using var whole = new DigestTap();
        await using var stored = await OpenAsync(key, 0, null, cancellationToken);
        await using var tapped = new TapStream(stored, whole);
        var head = new byte[header.DataOffset];
        var length = await tapped.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken);
        var data = Digest.FromHash(await SHA256.HashDataAsync(tapped, cancellationToken));
        return
            SignedHeader.Parse(head.AsSpan(0, length), key, trusted).OwnDigest == header.OwnDigest
            && data == (header.StoredDigest ?? Digest.Of([]))
            ? (header, whole.Current())
            : throw SignedHeader.Damaged(key, "has other data than its header records");
    }

    /// <summary>By source, the last intact segment of its newest chain.</summary>
    public async Task<Dictionary<string, SegmentHeader>> NewestAsync(
        IEnumerable<SegmentChain> chains,
        CancellationToken cancellationToken
    )
    {
        var newest = new Dictionary<string, SegmentHeader>(StringComparer.Ordinal);
        foreach (var chain in chains.OrderByDescending(chain => chain.Id).DistinctBy(chain => chain.Source))
        {
            if (await FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken) is { } last)
            {
                newest[chain.Source] = last;
            }
        }

        return newest;
    }

    /// <summary>The first intact segment among those numbers; null if there is none.</summary>
    public async Task<SegmentHeader?> FirstIntactAsync(
        SegmentChain chain,
        IEnumerable<long> numbers,
        CancellationToken cancellationToken
    )
    {
        foreach (var number in numbers)
        {
            try
            {
                return await ReadAsync(chain, number, cancellationToken);
            }
            catch (IntegrityException)
            {
                // Damage is reported by whatever needs this segment.
            }
        }

        return null;
    }

    /// <summary>The first intact segment that meets a condition, which must also hold for all later ones.</summary>
    public async Task<SegmentHeader?> SeekAsync(
        SegmentChain chain,
        Func<SegmentHeader, bool> isReached,
        CancellationToken cancellationToken
    )
    {
        var low = 0;
        var high = chain.Numbers.Count;
        var found = (SegmentHeader?)null;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var candidates = chain.Numbers.Take(middle..(chain.IsOutline ? middle + 1 : high));
            var header = await FirstIntactAsync(chain, candidates, cancellationToken);
            if (header is null && chain.IsOutline)
            {
                // Thousands of segments may be missing here, and a listing crosses them faster.
                return await Listing.ListRangeAsync(chain, 1, long.MaxValue, cancellationToken) is { } listed
                    ? await SeekAsync(listed, isReached, cancellationToken)
                    : null;
            }

            if (header is null || isReached(header))
            {
                (high, found) = (middle, header ?? found);
            }
            else
            {
                low = middle + 1;
            }
        }

        return found;
    }

    /// <summary>A segment and those after it, to the end of the chain.</summary>
    /// <exception cref="IntegrityException">The next one is missing or damaged, or does not follow its predecessor.</exception>
    public async IAsyncEnumerable<SegmentHeader> ReadOnAsync(
        SegmentChain chain,
        SegmentHeader first,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        yield return first;
        var previous = first;
        var numbers = Enumerable
            .InfiniteSequence(first.Number + 1, 1L)
            .TakeWhile(number => number <= chain.Numbers[^1]);
        await foreach (
            var header in ReadAhead.InOrderAsync(numbers, number => ReadAsync(chain, number, cancellationToken), AtOnce)
        )
        {
            yield return previous = Following(previous, header);
        }
    }

    /// <exception cref="IntegrityException">The header does not follow the previous one.</exception>
    internal SegmentHeader Following(SegmentHeader previous, SegmentHeader header) =>
        header.Previous == previous.OwnDigest
            ? header
            : throw SignedHeader.Damaged(KeyOf(header), "does not follow the segment before it");

    internal ObjectKey KeyOf(SegmentHeader header) => layout.Segment(header.Source, header.Chain, header.Number);

    /// <param name="count">The least number of bytes to read; null for all.</param>
    internal async Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken)
    {
        try
        {
            return Cache?.Open(key, offset) ?? await reader.OpenAsync(key, offset, count, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw SignedHeader.Damaged(key, "is missing");
        }
    }

    private SegmentHeader Parse(SegmentChain chain, long number, ReadOnlySpan<byte> start)
    {
        var key = layout.Segment(chain.Source, chain.Id, number);
        var header = SignedHeader.Parse(start, key, trusted);
        return
            (header.Cluster, header.Source, header.Chain, header.Number)
            == (layout.Cluster, chain.Source, chain.Id, number)
            ? header
            : throw SignedHeader.Damaged(
                key,
                $"holds segment {header.Number} of chain {header.Chain} of {header.Cluster}/{header.Source}"
            );
    }
}
