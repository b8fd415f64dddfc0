using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Providers.Services;

namespace Dr.Providers.Tests.Services;

public sealed class ReadyDoorTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>An API server without anonymous requests never says more than 401; one that has just begun says 403 for a while.</summary>
    [Theory]
    [InlineData(200, 1)]
    [InlineData(302, 1)]
    [InlineData(401, 1)]
    [InlineData(403, 20)]
    [InlineData(404, null)]
    [InlineData(500, null)]
    public async Task Who_wants_a_name_is_up_and_who_refuses_everybody_is_once_that_lasts(int status, int? asked)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var answering = AnswerAsync(server, status);
        using var door = new ReadyDoor();
        var url = new Uri($"http://{server.LocalEndpoint}/readyz");
        var answers = new List<string?>();
        while (answers.Count < 25 && answers.LastOrDefault("") is not null)
        {
            answers.Add(await door.AskAsync(url, Stop));
        }

        server.Stop();
        await answering;
        Assert.Equal(asked ?? 25, answers.Count);
        Assert.Equal(asked is null ? $"answers {status}" : null, answers[^1]);
    }

    private static async Task AnswerAsync(TcpListener server, int status)
    {
        try
        {
            while (true)
            {
                using var caller = await server.AcceptTcpClientAsync(Stop);
                var stream = caller.GetStream();
                _ = await stream.ReadAtLeastAsync(new byte[4096], 1, cancellationToken: Stop);
                var answer = $"HTTP/1.1 {status} -\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
                await stream.WriteAsync(Encoding.ASCII.GetBytes(answer), Stop);
            }
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // why: the test has all answers
        }
    }
}
