using System.Net.Sockets;
using System.Text;

namespace Dr.Bench.Service;

/// <summary>Asks for one page over one connection again and again, without a login, as a screen on a wall does.</summary>
/// <remarks>
/// Not by <see cref="HttpClient"/>: for 500 requests a second that took a quarter of a processor from the backup, which a visitor on another
/// machine does not.
/// </remarks>
internal sealed class Visitor : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _heard = new byte[256 * 1024];
    private readonly byte[] _request;
    private readonly byte[] _expected;

    /// <param name="status">Only answers with it count.</param>
    public Visitor(Uri page, int status)
    {
        _request = Encoding.ASCII.GetBytes($"GET {page.PathAndQuery} HTTP/1.1\r\nHost: {page.Authority}\r\n\r\n");
        _expected = Encoding.ASCII.GetBytes($"HTTP/1.1 {status} ");
        _socket.Connect(page.Host, page.Port);
    }

    /// <summary>Takes what has come, and asks once more, whether the last answer is there or not.</summary>
    /// <returns>How many answers have come.</returns>
    public int Ask()
    {
        var answers = 0;
        while (_socket.Available > 0)
        {
            answers += _heard.AsSpan(0, _socket.Receive(_heard)).Count(_expected);
        }

        _socket.Send(_request);
        return answers;
    }

    public void Dispose() => _socket.Dispose();
}
