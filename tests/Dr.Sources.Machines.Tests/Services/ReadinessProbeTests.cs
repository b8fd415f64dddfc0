using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.Tests.Services;

public sealed class ReadinessProbeTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>
    /// An API server with anonymous requests disabled always returns 401. One that has just started returns 403 for a while.
    /// </summary>
    [Theory]
    [InlineData(200, true)]
    [InlineData(302, true)]
    [InlineData(401, true)]
    [InlineData(403, false)]
    [InlineData(404, false)]
    [InlineData(500, false)]
    public async Task A_401_response_counts_as_ready_and_a_403_response_does_not(int status, bool isReady)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var probe = new ReadinessProbe();

        var asked = probe.AskAsync(new Uri($"http://{server.LocalEndpoint}/healthz"), Cancellation);
        using var caller = await server.AcceptTcpClientAsync(Cancellation);
        var stream = caller.GetStream();
        _ = await stream.ReadAtLeastAsync(new byte[4096], 1, cancellationToken: Cancellation);
        var answer = $"HTTP/1.1 {status} -\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer), Cancellation);

        Assert.Equal(isReady ? null : $"answers {status}", await asked);
    }
}
