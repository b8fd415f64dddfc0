using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Testing;

namespace Dr.Sources.Machines.Tests.Preflight;

public sealed class LinkProbeTests
{
    private const string Word = "dr-preflight run-1 node3";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory, Slow]
    [InlineData("", Word, PortOutcome.Open)]
    [InlineData("d", Word, PortOutcome.Open)]
    [InlineData("dr-preflight run-1", Word, PortOutcome.Open)]
    [InlineData("", "SSH-2.0-OpenSSH", PortOutcome.Stranger)]
    public async Task A_slow_reply_is_evaluated_only_when_it_is_complete(
        string part,
        string whole,
        PortOutcome expected
    )
    {
        using var peer = new TcpListener(IPAddress.Loopback, 0);
        peer.Start();
        var port = new RequiredPort(((IPEndPoint)peer.LocalEndpoint).Port, PortProtocol.Tcp, "a test", [], []);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var answering = AnswerAsync(peer, part, whole, end.Token);

        var answers = await new LinkProbe(new LocalHost("node1", TimeProvider.System)).CallAsync(
            [new PortCall("node3", "127.0.0.1", port, Word)],
            Cancellation
        );

        Assert.Equal(expected, Assert.Single(answers.Outcomes).Outcome);
        Assert.True(answers.RoundTrips["node3"] > 0);
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answering);
    }

    /// <summary>Sends only part of the reply until a client has waited for the rest.</summary>
    private static async Task AnswerAsync(TcpListener peer, string part, string whole, CancellationToken end)
    {
        var words = part;
        while (true)
        {
            using var caller = await peer.AcceptTcpClientAsync(end);
            var started = Stopwatch.GetTimestamp();
            try
            {
                await caller.GetStream().WriteAsync(Encoding.ASCII.GetBytes(words), end);
                _ = words == part && await caller.GetStream().ReadAsync(new byte[1], end) > 0;
            }
            catch (IOException)
            {
                // why: a client that disconnects before the reply arrives resets the connection
            }

            words = Stopwatch.GetElapsedTime(started) > TimeSpan.FromSeconds(1) ? $"{whole}\n" : words;
        }
    }
}
