using System.Text;
using System.Text.Json;
using Dr.Capture;
using Dr.Errors;
using Dr.Json;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Segments;

/// <summary>Seals, signs and stores segments.</summary>
/// <param name="scratch">Creates an empty temporary stream.</param>
public sealed class SegmentSigner(
    IObjectStore store,
    StoreLayout layout,
    SigningKey signingKey,
    IReadOnlyList<Recipient> recipients,
    IRandomSource random,
    Func<Stream> scratch
)
{
    public ChangeFingerprints Fingerprints { get; } = new(signingKey);

    internal Stream NewScratch() => scratch();

    /// <param name="data">Plain records, from the start of the stream.</param>
    /// <returns>The header as it was stored.</returns>
    /// <exception cref="StoreException">Kind <see cref="StoreErrorKind.AlreadyExists"/> if another process wrote that number first.</exception>
    public async Task<SegmentHeader> PutAsync(SegmentHeader header, Stream data, CancellationToken cancellationToken)
    {
        // A new header has the values of the previous one.
        var sealedTo = string.Join(' ', recipients);
        header = header with
        {
            SealedTo = sealedTo,
            SealedSince = header.SealedTo is null || header.SealedTo == sealedTo ? header.SealedSince : header.Number,
        };
        await using var sealedData = scratch();
        if (data.Length > 0)
        {
            data.Position = 0;
            var digests = await Sealing
                .For(recipients, random)
                .SealAsync(
                    (sink, stop) => data.CopyToAsync(sink, stop),
                    (bytes, stop) => bytes.CopyToAsync(sealedData, stop),
                    cancellationToken
                );
            header = header with { PlainSize = digests.PlainSize, StoredDigest = digests.StoredDigest };
        }

        var line = JsonSerializer.SerializeToUtf8Bytes(header, DrJson.Line);
        await using var whole = scratch();
        whole.Write(line);
        whole.Write(Encoding.ASCII.GetBytes($"\n{Convert.ToBase64String(signingKey.Sign(line))}\n"));
        sealedData.Position = 0;
        await sealedData.CopyToAsync(whole, cancellationToken);
        whole.Position = 0;
        await RequirePredecessorAsync(header, cancellationToken);
        await store.PutAsync(layout.Segment(header.Source, header.Chain, header.Number), whole, cancellationToken);
        return header with { OwnDigest = Digest.Of(line) };
    }

    // Segments that are written while the disk is unmounted would be missing from the chain once it is mounted again.
    private async Task RequirePredecessorAsync(SegmentHeader header, CancellationToken cancellationToken)
    {
        if (header.Number == 1 || !store.Capabilities.HasFlag(StoreCapabilities.Mountable))
        {
            return;
        }

        var previous = layout.Segment(header.Source, header.Chain, header.Number - 1);
        if (await store.FindAsync(previous, cancellationToken) is null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot append a segment in {store.Description}: its predecessor {previous} has disappeared",
                "check that the disk of the store is mounted"
            );
        }
    }
}
