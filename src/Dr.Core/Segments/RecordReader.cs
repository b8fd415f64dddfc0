using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Dr.Capture;
using Dr.Errors;
using Dr.Pipelines;
using Dr.Pipelines.Age;

namespace Dr.Segments;

/// <summary>Reads the records of segments. Each segment is verified before any of its records is returned.</summary>
/// <param name="scratch">Creates an empty temporary stream.</param>
public sealed class RecordReader(SegmentReader segments, IReadOnlyList<Identity> identities, Func<Stream> scratch)
{
    private const int ReadAheadBytes = 64 << 20;

    /// <summary>The records of segments whose headers are verified.</summary>
    /// <exception cref="IntegrityException">The data of a segment is damaged.</exception>
    public IAsyncEnumerable<ChangeRecord> ReadAsync(
        IEnumerable<SegmentHeader> headers,
        CancellationToken cancellationToken
    ) =>
        ReadAhead
            .InOrderAsync(
                headers.Where(header => header.StoredDigest is not null),
                header => OpenAsync(header, null, cancellationToken),
                SegmentReader.AtOnce / 2
            )
            .SelectMany(segment => segment.ReadOnce());

    /// <summary>The plain data of a segment whose header is verified, and that has data.</summary>
    /// <exception cref="IntegrityException">Its data is damaged.</exception>
    public async Task<Stream> OpenAsync(SegmentHeader header, CancellationToken cancellationToken) =>
        (await OpenAsync(header, null, cancellationToken)).Plain;

    /// <summary>
    /// The plain data of all segments from one to another, with one request for each. Verifies the chain between them on the way. Each
    /// stream is valid until the next is requested.
    /// </summary>
    /// <param name="size">About that of their plain data.</param>
    /// <exception cref="IntegrityException">A segment is missing or damaged, or does not follow its predecessor.</exception>
    public async IAsyncEnumerable<(SegmentHeader Header, Stream Plain)> OpenChainAsync(
        long first,
        SegmentHeader last,
        long size,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var chain = new SegmentChain(last.Source, last.Chain, [last.Number]);
        var average = size / (last.Number - first + 1);
        var opened = ReadAhead.InOrderAsync(
            Enumerable.Sequence(first, last.Number, 1),
            number => Task.Run(() => FetchAsync(number), cancellationToken),
            (int)Math.Clamp(ReadAheadBytes / (average + 1), 2, 2 * SegmentReader.AtOnce)
        );
        var previous = (SegmentHeader?)null;
        await foreach (var segment in opened)
        {
            using (segment)
            {
                previous = previous is null ? segment.Header : segments.Following(previous, segment.Header);
                yield return (segment.Header, segment.Plain);
            }
        }

        async Task<OpenSegment> FetchAsync(long number)
        {
            await using var stored = scratch();
            var header = await segments.FetchAsync(chain, number, stored, cancellationToken);
            return number == last.Number && last.OwnDigest != header.OwnDigest
                    ? throw SignedHeader.Damaged(segments.KeyOf(header), "was replaced while it was being read")
                : header.StoredDigest is null ? new OpenSegment(header, Stream.Null)
                : await OpenAsync(header, stored, cancellationToken);
        }
    }

    /// <summary>The records of <see cref="OpenChainAsync"/>.</summary>
    /// <param name="verified">Called for each header, before its records are returned.</param>
    /// <inheritdoc cref="OpenChainAsync" path="/exception"/>
    public async IAsyncEnumerable<ChangeRecord> ReadChainAsync(
        long first,
        SegmentHeader last,
        Action<SegmentHeader> verified,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var (header, plain) in OpenChainAsync(first, last, size: 0, cancellationToken))
        {
            verified(header);
            foreach (var record in ChangeRecord.ReadAll(plain))
            {
                yield return record;
            }
        }
    }

    /// <summary>Otherwise a restore would fail only after it has changed its target.</summary>
    /// <exception cref="KeyException">No identity opens one of them.</exception>
    public void RefuseClosed(List<SegmentHeader> needed)
    {
        var held = identities.Select(identity => $"{identity.Recipient}").ToList();
        if (needed.Find(header => header.StoredDigest is not null && !header.IsSealedToAny(held)) is { } closed)
        {
            throw new KeyException(
                $"cannot open the changes of {closed.Subject ?? closed.Source} after {RestoreMoment.Text(closed.Since)}: they are encrypted to {closed.SealedTo}",
                $"use a newer rescue kit or add that identity; otherwise restore with `--at {RestoreMoment.Text(closed.Since)}`"
            );
        }
    }

    /// <param name="fetched">The sealed data; null to read it from the store.</param>
    private async Task<OpenSegment> OpenAsync(
        SegmentHeader header,
        Stream? fetched,
        CancellationToken cancellationToken
    )
    {
        var key = segments.KeyOf(header);
        var plain = scratch();
        var what = $"the segment {key}";
        try
        {
            await using var stored = fetched ?? scratch();
            if (fetched is null)
            {
                await using var remote = await segments.OpenAsync(key, header.DataOffset, null, cancellationToken);
                await remote.CopyToAsync(stored, cancellationToken);
                stored.Position = 0;
            }

            var expected = new ExpectedDigests(header.StoredDigest, header.PlainSize, null);
            Sealing.With(identities).Open(what, stored, expected, plain);
            plain.Position = 0;
            return new OpenSegment(header, plain);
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
                    exception is IntegrityException ? exception.Message : $"{what} is damaged: {exception.Message}",
                    $"restore a moment up to {RestoreMoment.Text(header.Since)}, or one after the next recovery point",
                    exception
                );
            }

            throw;
        }
    }

    private async Task<bool> HasDigestAsync(ObjectKey key, SegmentHeader header, CancellationToken cancellationToken)
    {
        await using var stored = await segments.OpenAsync(key, header.DataOffset, null, cancellationToken);
        return Digest.FromHash(await SHA256.HashDataAsync(stored, cancellationToken)) == header.StoredDigest;
    }

    private sealed record OpenSegment(SegmentHeader Header, Stream Plain) : IDisposable
    {
        /// <summary>Disposes the data at the end.</summary>
        public IEnumerable<ChangeRecord> ReadOnce()
        {
            using (Plain)
            {
                foreach (var record in ChangeRecord.ReadAll(Plain))
                {
                    yield return record;
                }
            }
        }

        public void Dispose() => Plain.Dispose();
    }
}
