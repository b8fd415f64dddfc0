using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The Status object of a failed request, as far as it is available.</summary>
/// <param name="Code">The HTTP status.</param>
/// <param name="Reason">One word such as <c>AlreadyExists</c>; empty if the server gives none.</param>
/// <param name="Message">The server's message, filtered.</param>
/// <param name="Causes">Field and message of each error, for example <c>spec.ports[0].protocol: Required value</c>.</param>
/// <param name="RetryAfter">The retry delay from the body.</param>
public sealed record ApiStatus(
    int Code,
    string Reason,
    string Message,
    IReadOnlyList<string> Causes,
    TimeSpan? RetryAfter
)
{
    // As the server sent it, so it may quote secrets.
    private string? _unfiltered;

    /// <summary>Whether the server's message had these words, even if the filter has removed them.</summary>
    public bool Mentions(string words) => (_unfiltered ?? Message).Contains(words, StringComparison.OrdinalIgnoreCase);

    /// <summary>Never fails: a body that is not a Status becomes the message.</summary>
    /// <inheritdoc cref="ObjectMessages.Filter" path="/param"/>
    internal static ApiStatus Parse(int code, ReadOnlySpan<byte> body, params IReadOnlyList<JsonNode?> subjects)
    {
        var status = Read(code, body);
        return status with
        {
            _unfiltered = status.Message,
            Message = ObjectMessages.Filter(status.Message, subjects),
            Causes = [.. status.Causes.Select(cause => ObjectMessages.Filter(cause, subjects))],
        };
    }

    private static ApiStatus Read(int code, ReadOnlySpan<byte> body)
    {
        try
        {
            return
                JsonNode.Parse(body) is JsonObject { } status
                && (Text(status, "kind") == "Status" || status.ContainsKey("message"))
                ? Of(code, status)
                : Plain(code, body);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            return Plain(code, body);
        }
    }

    private static ApiStatus Of(int code, JsonObject status)
    {
        var details = status["details"] as JsonObject;
        var causes = (details?["causes"] as JsonArray ?? []).OfType<JsonObject>();
        var seconds = (int?)details?["retryAfterSeconds"] ?? 0;
        return new ApiStatus(
            code,
            Text(status, "reason"),
            Text(status, "message"),
            [.. causes.Select(cause => $"{Text(cause, "field")}: {Text(cause, "message")}")],
            seconds > 0 ? TimeSpan.FromSeconds(seconds) : null
        );
    }

    private static ApiStatus Plain(int code, ReadOnlySpan<byte> body) =>
        new(code, "", System.Text.Encoding.UTF8.GetString(body).Trim(), [], null);

    private static string Text(JsonObject node, string name) => (string?)node[name] ?? "";
}
