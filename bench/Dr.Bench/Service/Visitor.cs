using System.Net.Sockets;
using System.Text;

namespace Dr.Bench.Service;

/// <summary>Polls one page over one connection without a login, like a wall display.</summary>
/// <remarks>
/// <see cref="HttpClient"/> is not used: at 500 requests per second it took a quarter of a CPU from the backup, which a remote client would not.
/// </remarks>
internal sealed class Visitor : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _received = new byte[256 * 1024];
    private readonly byte[] _request;
    private readonly byte[] _expected;

    /// <param name="status">Only responses with this status are counted.</param>
    public Visitor(Uri page, int status)
    {
        _request = Encoding.ASCII.GetBytes($"GET {page.PathAndQuery} HTTP/1.1\r\nHost: {page.Authority}\r\n\r\n");
        _expected = Encoding.ASCII.GetBytes($"HTTP/1.1 {status} ");
        _socket.Connect(page.Host, page.Port);
    }

    /// <summary>Reads the available responses and sends another request, even if the last one is still pending.</summary>
    /// <returns>The number of responses read.</returns>
    public int Ask()
    {
        var answers = 0;
        while (_socket.Available > 0)
        {
            answers += _received.AsSpan(0, _socket.Receive(_received)).Count(_expected);
        }

        _socket.Send(_request);
        return answers;
    }

    public void Dispose() => _socket.Dispose();
}
