using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>A response body, parsed on demand.</summary>
public readonly record struct ApiAnswer(ReadOnlyMemory<byte> Utf8Json)
{
    // In a list, each object is nested two levels down.
    private static readonly JsonDocumentOptions s_deep = new() { MaxDepth = ObjectDepth.Most + 2 };

    /// <summary>The server's warnings, such as a deprecated type or an ignored field.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <exception cref="JsonException">The body is not a JSON object.</exception>
    public JsonObject ToJson() =>
        JsonNode.Parse(Utf8Json.Span, documentOptions: s_deep) as JsonObject
        ?? throw new JsonException("the response is not a JSON object");
}
