using System.Text;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>Opens a WebSocket through the load balancer, sends a message, stays idle for a while, and sends another.</summary>
/// <remarks>Does not use a WebSocket library, because the accept value must be known in advance: see <see cref="EchoHost.AcceptOf"/>.</remarks>
internal sealed class WebSocketProbe(LoadBalancerClient client, string word, TimeProvider clock)
{
    private const int MaxHead = 16 << 10;

    // Sixteen characters and a zero mask, so that a shell script can read and write the frame.
    private const int TextLength = 16;
    private const byte FinalText = 0x81;
    private const byte Masked = 0x80;

    /// <returns>What is wrong, or null.</returns>
    public async Task<string?> TryAsync(string host, string path, TimeSpan silence, CancellationToken cancellationToken)
    {
        var after = "";
        try
        {
            using var opening = LoadBalancerClient.Limit(cancellationToken);
            await using var stream = await client.OpenAsync(true, host, opening.Token);
            if (await UpgradeAsync(stream, host, path, opening.Token) is { } refused)
            {
                return refused;
            }

            after = "right after it was opened";
            if (!await EchoesAsync(stream, "first words here", cancellationToken))
            {
                return "the echo differs from the message sent";
            }

            after = $"within {silence.TotalSeconds:0.#} s of silence";
            await Task.Delay(silence, clock, cancellationToken);
            return await EchoesAsync(stream, "still there? yes", cancellationToken)
                ? null
                : "the echo differs from the message sent";
        }
        catch (Exception exception) when (LoadBalancerClient.IsFailure(exception, cancellationToken))
        {
            return after.Length == 0 ? LoadBalancerClient.Words(exception) : $"it was cut {after}";
        }
    }

    private async Task<string?> UpgradeAsync(
        Stream stream,
        string host,
        string path,
        CancellationToken cancellationToken
    )
    {
        string[] head =
        [
            $"GET {path} HTTP/1.1",
            $"Host: {host}",
            "Connection: Upgrade",
            "Upgrade: websocket",
            "Sec-WebSocket-Version: 13",
            $"Sec-WebSocket-Key: {EchoHost.KeyOf(word)}",
        ];
        await stream.WriteAsync(Encoding.ASCII.GetBytes(string.Join("\r\n", head) + "\r\n\r\n"), cancellationToken);
        var answer = LoadBalancerResponse.Parse(await HeadAsync(stream, cancellationToken));
        return answer.Status != 101 ? $"it was not upgraded: {answer.Description}"
            : answer.Headers.GetValueOrDefault("Sec-WebSocket-Accept") != EchoHost.AcceptOf(word)
                ? "it was upgraded by a server that is not one of Dr's stand-ins"
            : null;
    }

    // Read byte by byte, because the data after the headers belongs to the frames.
    private static async Task<string> HeadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var head = new StringBuilder();
        var one = new byte[1];
        while (
            head.Length < MaxHead
            && (head.Length < 4 || head.ToString(head.Length - 4, 4) != "\r\n\r\n")
            && await stream.ReadAsync(one, cancellationToken) == 1
        )
        {
            head.Append((char)one[0]);
        }

        return head.ToString();
    }

    private static async Task<bool> EchoesAsync(Stream stream, string text, CancellationToken cancellationToken)
    {
        using var limit = LoadBalancerClient.Limit(cancellationToken);
        var payload = Encoding.ASCII.GetBytes(text);
        await stream.WriteAsync((byte[])[FinalText, Masked | TextLength, 0, 0, 0, 0, .. payload], limit.Token);
        var echo = new byte[2 + TextLength];
        await stream.ReadExactlyAsync(echo, limit.Token);
        return echo.AsSpan().SequenceEqual((byte[])[FinalText, TextLength, .. payload]);
    }
}
