using System.Net;
using System.Net.Sockets;
using Dr.Infrastructure.Http;

namespace Dr.Infrastructure.Tests.Http;

public sealed class BrokenConnectionsTests
{
    // why: enough attempts to hit the race; without the fix, one in four hit it
    private const int Tries = 200;

    [Fact]
    public async Task A_server_that_disconnects_immediately_always_causes_a_failed_request()
    {
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        server.Listen();
        var hangingUp = HangUpOnEverybodyAsync(server, TestContext.Current.CancellationToken);
        using var client = new HttpClient(new BrokenConnections(new SocketsHttpHandler()));

        for (var i = 0; i < Tries; i++)
        {
            await Assert.ThrowsAsync<HttpRequestException>(() =>
                client.GetAsync($"http://{server.LocalEndPoint}/", TestContext.Current.CancellationToken)
            );
        }

        Assert.False(hangingUp.IsCompleted);
    }

    private static async Task HangUpOnEverybodyAsync(Socket server, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var caller = await server.AcceptAsync(cancellationToken);
            caller.LingerState = new LingerOption(enable: true, seconds: 0);
        }
    }
}
