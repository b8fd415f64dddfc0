using Dr.Errors;
using Dr.Pipelines;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Fails instead of ending if its bytes have another digest, so that a put of damaged data never completes.</summary>
/// <param name="name">The object and its store, for the error.</param>
internal sealed class VerifiedStream(Stream inner, Digest expected, string name) : ForwardReadStream
{
    private readonly DigestTap _tap = new();

    public long Size => _tap.Size;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await inner.ReadAsync(buffer, cancellationToken);
        _tap.Observe(buffer.Span[..count]);
        return count > 0 || buffer.IsEmpty || _tap.Current() == expected
            ? count
            : throw new IntegrityException($"{name} is damaged: its digest is not the recorded one", "");
    }

    protected override void Dispose(bool disposing)
    {
        _tap.Dispose();
        base.Dispose(disposing);
    }
}
