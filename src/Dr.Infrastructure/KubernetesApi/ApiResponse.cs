using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>A response with a streamed body. The caller must dispose of it.</summary>
public sealed class ApiResponse(HttpResponseMessage response, StallWatch watch) : IDisposable
{
    private Stream? _body;

    public HttpStatusCode Status => response.StatusCode;

    public HttpResponseHeaders Headers => response.Headers;

    /// <summary>The server's Warning headers.</summary>
    public IReadOnlyList<string> Warnings =>
        [.. Headers.Warning.Select(warning => warning.Text[1..^1].Replace("\\\"", "\"", StringComparison.Ordinal))];

    public StallWatch Watch => watch;

    /// <summary>Reads the next bytes of the body; 0 at its end.</summary>
    public async ValueTask<int> ReadAsync(Memory<byte> buffer)
    {
        _body ??= await response.Content.ReadAsStreamAsync(watch.Token);
        watch.Begin();
        var count = await _body.ReadAsync(buffer, watch.Token);
        watch.Pause();
        return count;
    }

    /// <summary>The rest of the body, or its first <paramref name="most"/> bytes.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAllAsync(int most = int.MaxValue)
    {
        var length = response.Content.Headers.ContentLength ?? 4096;
        var buffer = new byte[Math.Clamp(length + 1, 1, Math.Min(most, 1 << 20))];
        var filled = 0;
        while (filled < most && await ReadAsync(buffer.AsMemory(filled)) is var count and > 0)
        {
            filled += count;
            if (filled == buffer.Length && filled < most)
            {
                Array.Resize(ref buffer, (int)Math.Min((long)buffer.Length * 2, most));
            }
        }

        return buffer.AsMemory(0, filled);
    }

    /// <summary>For a request with <see cref="ApiRequest.WebSocketProtocol"/>. It has no time limit.</summary>
    public async Task<WebSocket> ToWebSocketAsync()
    {
        watch.Pause();
        return WebSocket.CreateFromStream(await response.Content.ReadAsStreamAsync(), new WebSocketCreationOptions());
    }

    public void Dispose()
    {
        response.Dispose();
        watch.Dispose();
    }
}
