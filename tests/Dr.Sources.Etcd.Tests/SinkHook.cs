namespace Dr.Sources.Etcd.Tests;

/// <summary>Forwards bytes and runs a hook once after a given count, so that the hook is certain to run mid-stream.</summary>
internal sealed class SinkHook(Stream inner, long after, Func<Task> hook) : Stream
{
    private Func<Task>? _hook = hook;
    private long _written;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        await inner.WriteAsync(buffer, cancellationToken);
        _written += buffer.Length;
        if (_written >= after && Interlocked.Exchange(ref _hook, null) is { } now)
        {
            await now();
        }
    }

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
