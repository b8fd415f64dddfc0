using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Plain requests to an API server, which cost far less CPU time than kubectl.</summary>
internal static class ClusterRequests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<ClusterObject?> FindAsync(this ApiServer server, ResourceType type, string name) =>
        await server.GetAsync($"{type.Collection}/{name}") is { } json ? new ClusterObject(type, json) : null;

    /// <summary>Returns no objects if the type is not defined.</summary>
    public static async Task<IReadOnlyList<ClusterObject>> ListAsync(this ApiServer server, ResourceType type)
    {
        // why: only these events are compared, and the others are most of a namespace's objects
        var query = type.Kind == "Event" ? "?fieldSelector=involvedObject.kind=Job,reason=SuccessfulCreate" : "";
        var list = await server.GetAsync(type.Collection + query);
        return [.. (list?["items"]!.AsArray() ?? []).Select(item => new ClusterObject(type, item!))];
    }

    public static Task PostAsync(this ApiServer server, string path, string manager, string json) =>
        server.WriteAsync(HttpMethod.Post, $"{path}?fieldManager={manager}", json, "application/json");

    public static Task PatchAsync(this ApiServer server, string path, string manager, string json) =>
        server.WriteAsync(HttpMethod.Patch, $"{path}?fieldManager={manager}", json, "application/merge-patch+json");

    public static async Task DeleteAsync(this ApiServer server, string path)
    {
        using var response = await server.Http.DeleteAsync(new Uri(path, UriKind.Relative), Cancellation);
        if (response.StatusCode != HttpStatusCode.NotFound)
        {
            await ReadAsync(response);
        }
    }

    private static async Task<JsonNode?> GetAsync(this ApiServer server, string path)
    {
        JsonNode? json = null;
        await Waiting.UntilAsync(
            $"the API server serves {path}",
            Waiting.WaitTimeout,
            async cancellationToken =>
            {
                using var response = await server.Http.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
                // why: this is the response while the server fills its cache for a new custom type
                if (response.StatusCode == HttpStatusCode.TooManyRequests)
                {
                    return false;
                }

                json =
                    response.StatusCode == HttpStatusCode.NotFound ? null : JsonNode.Parse(await ReadAsync(response));
                return true;
            },
            Cancellation
        );
        return json;
    }

    private static async Task WriteAsync(
        this ApiServer server,
        HttpMethod method,
        string path,
        string json,
        string mediaType
    )
    {
        using var request = new HttpRequestMessage(method, new Uri(path, UriKind.Relative));
        request.Content = new StringContent(json, Encoding.UTF8, mediaType);
        using var response = await server.Http.SendAsync(request, Cancellation);
        await ReadAsync(response);
    }

    private static async Task<string> ReadAsync(HttpResponseMessage response)
    {
        var body = await response.Content.ReadAsStringAsync(Cancellation);
        return response.IsSuccessStatusCode
            ? body
            : throw new InvalidOperationException(
                $"{response.RequestMessage!.Method} {response.RequestMessage.RequestUri} failed: {body}"
            );
    }
}
