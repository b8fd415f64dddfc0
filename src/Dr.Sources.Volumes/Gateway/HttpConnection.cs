using System.Net;
using System.Text;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>The server side of the part of HTTP/1.1 that restic uses: requests in sequence, and bodies of known length.</summary>
internal sealed class HttpConnection(Stream stream)
{
    private const int MaxHeaderBytes = 16 << 10;

    private readonly byte[] _buffer = new byte[MaxHeaderBytes];
    private int _start;
    private int _end;
    private long _unread;

    /// <summary>Whether a part of the response to the current request was sent.</summary>
    public bool HasResponded { get; private set; }

    /// <summary>The body of the current request.</summary>
    public Stream Body => new BodyStream(this);

    /// <returns>Null if the client has closed the connection.</returns>
    /// <exception cref="IOException">The request is malformed, or the connection broke.</exception>
    public async Task<HttpRequestHead?> ReadHeadAsync(CancellationToken cancellationToken)
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_start, _end, HasResponded) = (0, _end - _start, false);
        int length;
        while ((length = _buffer.AsSpan(0, _end).IndexOf("\r\n\r\n"u8)) < 0)
        {
            var read = _end == MaxHeaderBytes ? 0 : await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken);
            if (read == 0)
            {
                return null;
            }

            _end += read;
        }

        var head = HttpRequestHead.Parse(Encoding.ASCII.GetString(_buffer, 0, length));
        (_start, _unread) = (length + 4, head.Length);
        return head;
    }

    /// <summary>Skips the rest of the request, and sends the head of the response.</summary>
    /// <param name="header">One more header line, with its line break.</param>
    /// <returns>Takes the body.</returns>
    public async Task<Stream> RespondAsync(
        HttpStatusCode status,
        long length,
        string header,
        CancellationToken cancellationToken
    )
    {
        if (_unread > 0)
        {
            await Body.CopyToAsync(Stream.Null, cancellationToken);
        }

        HasResponded = true;
        var head = $"HTTP/1.1 {(int)status} {status}\r\nContent-Length: {length}\r\n{header}\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken);
        return stream;
    }

    public Task RespondAsync(HttpStatusCode status, CancellationToken cancellationToken) =>
        RespondAsync(status, 0, "", cancellationToken);

    private async ValueTask<int> ReadBodyAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        target = target[..(int)Math.Min(target.Length, _unread)];
        var read = Math.Min(target.Length, _end - _start);
        _buffer.AsMemory(_start, read).CopyTo(target);
        _start += read;
        if (read == 0 && target.Length > 0 && (read = await stream.ReadAsync(target, cancellationToken)) == 0)
        {
            throw new EndOfStreamException("the request ended early");
        }

        _unread -= read;
        return read;
    }

    private sealed class BodyStream(HttpConnection connection) : ForwardReadStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            connection.ReadBodyAsync(buffer, cancellationToken);
    }
}
