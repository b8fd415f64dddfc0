using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>One request to an API server.</summary>
/// <param name="Attempted">For messages: <c>list pods</c>.</param>
/// <param name="Path">Path and query, from <see cref="ApiPath"/>.</param>
public sealed record ApiRequest(string Attempted, HttpMethod Method, string Path)
{
    public const string Json = "application/json";

    /// <summary>For <see cref="Accept"/>: a list with only the metadata of its objects.</summary>
    public const string MetadataList = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <inheritdoc cref="ApiWrite.Existing"/>
    public JsonObject? Existing { get; init; }

    public string ContentType { get; init; } = Json;

    public string Accept { get; init; } = Json;

    /// <summary>Whether the request is idempotent. A create is not: the second one finds the name taken.</summary>
    public bool IsRepeatable { get; init; } = true;

    /// <summary>Whether 404 is a normal response. If not, it is retried once: a server that has just started does not know all types yet.</summary>
    public bool MayBeMissing { get; init; }

    /// <summary>Null for the connection's default.</summary>
    public TimeSpan? OutageTimeout { get; init; }

    /// <summary>If set, the connection becomes a WebSocket, see <see cref="ApiResponse.ToWebSocketAsync"/>.</summary>
    public string? WebSocketProtocol { get; init; }

    public static ApiRequest Get(string attempted, string path) => new(attempted, HttpMethod.Get, path);

    public HttpRequestMessage ToMessage(Uri server)
    {
        // A server behind Rancher has a path prefix.
        var message = new HttpRequestMessage(Method, new Uri(server.AbsoluteUri.TrimEnd('/') + Path));
        message.Headers.TryAddWithoutValidation("Accept", Accept);
        if (WebSocketProtocol is not null)
        {
            message.Headers.Add("Connection", "Upgrade");
            message.Headers.Add("Upgrade", "websocket");
            message.Headers.Add("Sec-WebSocket-Version", "13");
            message.Headers.Add("Sec-WebSocket-Protocol", WebSocketProtocol);
            // The key only keeps caches from answering, and none is inside TLS.
            message.Headers.Add("Sec-WebSocket-Key", Convert.ToBase64String(new byte[16]));
        }

        if (Body is { } body)
        {
            message.Content = new ReadOnlyMemoryContent(body);
            message.Content.Headers.TryAddWithoutValidation("Content-Type", ContentType);
        }

        return message;
    }

    /// <summary>The objects whose values the response may quote.</summary>
    internal JsonNode?[] Subjects()
    {
        try
        {
            return [Existing, Body is { } body ? new ApiAnswer(body).ToJson() : null];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
