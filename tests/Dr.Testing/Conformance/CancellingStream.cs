using Dr.Stores;

namespace Dr.Testing.Conformance;

/// <summary>Cancels after it has returned all its bytes, before it signals the end of the stream.</summary>
internal sealed class CancellingStream(byte[] content, CancellationTokenSource cancel) : ForwardReadStream
{
    private readonly MemoryStream _inner = new(content);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_inner.Position == _inner.Length)
        {
            cancel.Cancel();
        }

        return _inner.ReadAsync(buffer, cancellationToken);
    }
}
