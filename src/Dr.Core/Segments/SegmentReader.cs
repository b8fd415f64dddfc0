using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Dr.Capture;
using Dr.Errors;
using Dr.Pipelines;
using Dr.Pipelines.Age;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Segments;

/// <summary>Lists and verifies the segments of one cluster. Read-only.</summary>
public sealed class SegmentReader(IObjectReader reader, StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    // A header has about 800 bytes.
    private const int MaxHeaderBytes = 16 << 10;

    // A day has 8,640 segments, and each request to a remote store takes tens of milliseconds.
    private const int AtOnce = 32;

    public ClusterName Cluster => layout.Cluster;

    public SegmentListing Listing { get; } = new(reader, layout);

    /// <inheritdoc cref="SegmentListing.ListAsync"/>
    public Task<IReadOnlyList<SegmentChain>> ListAsync(string? source, CancellationToken cancellationToken) =>
        Listing.ListAsync(source, cancellationToken);

    /// <exception cref="IntegrityException">The segment is missing, changed, or belongs elsewhere.</exception>
    public async Task<SegmentHeader> ReadAsync(SegmentChain chain, long number, CancellationToken cancellationToken)
    {
        var key = layout.Segment(chain.Source, chain.Id, number);
        var head = new byte[MaxHeaderBytes];
        await using var stored = await OpenAsync(key, 0, MaxHeaderBytes, cancellationToken);
        var length = await stored.ReadAtLeastAsync(head, MaxHeaderBytes, throwOnEndOfStream: false, cancellationToken);
        var header = SignedHeader.Parse(head.AsSpan(0, length), key, trusted);
        return
            (header.Cluster, header.Source, header.Chain, header.Number)
            == (layout.Cluster, chain.Source, chain.Id, number)
            ? header
            : throw SignedHeader.Damaged(
                key,
                $"holds segment {header.Number} of chain {header.Chain} of {header.Cluster}/{header.Source}"
            );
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
        var (key, header) = (
            layout.Segment(chain.Source, chain.Id, number),
            await ReadAsync(chain, number, cancellationToken)
        );
        using var whole = new DigestTap();
        await using var stored = await OpenAsync(key, 0, null, cancellationToken);
        await using var tapped = new TapStream(stored, whole);
        var head = new byte[header.DataOffset];
        var length = await tapped.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken);
        var data = Digest.FromHash(await SHA256.HashDataAsync(tapped, cancellationToken));
        return
            SignedHeader.Parse(head.AsSpan(0, length), key, trusted) == header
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
        var (low, high, found) = (0, chain.Numbers.Count, (SegmentHeader?)null);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var header = await FirstIntactAsync(chain, chain.Numbers.Take(middle..high), cancellationToken);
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
            yield return previous =
                header.Previous == previous.OwnDigest
                    ? header
                    : throw SignedHeader.Damaged(
                        layout.Segment(chain.Source, chain.Id, header.Number),
                        "does not follow the segment before it"
                    );
        }
    }

    /// <summary>The records of segments. Each segment is verified before any of its records is returned.</summary>
    /// <param name="scratch">Creates an empty temporary stream.</param>
    /// <exception cref="IntegrityException">The data of a segment is damaged.</exception>
    public async IAsyncEnumerable<ChangeRecord> ReadRecordsAsync(
        IEnumerable<SegmentHeader> segments,
        IReadOnlyList<Identity> identities,
        Func<Stream> scratch,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var withData = segments.Where(header => header.StoredDigest is not null);
        await foreach (
            var data in ReadAhead.InOrderAsync(
                withData,
                header => OpenDataAsync(header, identities, scratch(), cancellationToken),
                AtOnce / 2
            )
        )
        {
            await using (data)
            {
                foreach (var record in ChangeRecord.ReadAll(data))
                {
                    yield return record;
                }
            }
        }
    }

    private async Task<Stream> OpenDataAsync(
        SegmentHeader header,
        IReadOnlyList<Identity> identities,
        Stream plain,
        CancellationToken cancellationToken
    )
    {
        var key = layout.Segment(header.Source, header.Chain, header.Number);
        try
        {
            await using var stored = await OpenAsync(key, header.DataOffset, null, cancellationToken);
            var expected = new ExpectedDigests(header.StoredDigest, header.PlainSize, null);
            await Sealing
                .With(identities)
                .OpenAsync(
                    $"{key}",
                    stored,
                    expected,
                    (bytes, stop) => bytes.CopyToAsync(plain, stop),
                    cancellationToken
                );
            plain.Position = 0;
            return plain;
        }
        catch (Exception exception)
        {
            await plain.DisposeAsync();
            // A damaged age header looks like one for another recipient.
            if (
                exception is IntegrityException
                || (exception is KeyException && !await HasDigestAsync(key, header, cancellationToken))
            )
            {
                throw new IntegrityException(
                    $"the segment {key} is damaged: {exception.Message}",
                    $"restore a moment up to {RestoreMoment.Text(header.Since)}, or one after the next recovery point",
                    exception
                );
            }

            throw;
        }
    }

    private async Task<bool> HasDigestAsync(ObjectKey key, SegmentHeader header, CancellationToken cancellationToken)
    {
        await using var stored = await OpenAsync(key, header.DataOffset, null, cancellationToken);
        return Digest.FromHash(await SHA256.HashDataAsync(stored, cancellationToken)) == header.StoredDigest;
    }

    private async Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.OpenAsync(key, offset, count, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw SignedHeader.Damaged(key, "is missing");
        }
    }
}
