using System.Text.Json.Nodes;
using Dr.Json;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Shorthands for reading and changing single objects.</summary>
public static class ApiCalls
{
    public const string KubeSystem = "kube-system";

    public static Task<IReadOnlyList<T>> ListAsync<T>(
        this ApiClient api,
        ResourceType type,
        Func<JsonObject, T> select,
        CancellationToken cancellationToken
    ) => new ObjectList(api, type).SelectAsync(select, cancellationToken);

    /// <param name="patch">Serialized as JSON.</param>
    public static Task PatchAsync(
        this ApiClient api,
        ObjectName name,
        object patch,
        CancellationToken cancellationToken
    ) => api.MergeAsync(name, DrJson.ToBytes(patch), ApiWrite.Plain, cancellationToken);

    /// <summary>An object that does not exist is not an error.</summary>
    /// <param name="isGraceful">Whether a pod stays until its kubelet has stopped it.</param>
    public static async Task DeleteAsync(
        this ApiClient api,
        ObjectName name,
        CancellationToken cancellationToken,
        bool isGraceful = false
    )
    {
        var path = ApiPath.With(ApiPath.Of(name), ("gracePeriodSeconds", isGraceful ? null : "0"));
        try
        {
            await api.AnswerAsync(
                new ApiRequest($"delete {name}", HttpMethod.Delete, path) { MayBeMissing = true },
                cancellationToken
            );
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.NotFound)
        {
            // why: a controller or an earlier attempt has deleted it
        }
    }

    /// <summary>The entry of <c>status.conditions</c> with that type.</summary>
    public static JsonNode? Condition(this JsonNode? content, string type) =>
        content.ListAt("status", "conditions").FirstOrDefault(condition => condition.TextAt("type") == type);

    /// <param name="selector">The query parameter <c>labelSelector</c> or <c>fieldSelector</c>, with its value.</param>
    public static async Task<IList<JsonNode?>> ListPodsAsync(
        this ApiClient api,
        string? space,
        (string, string?) selector,
        CancellationToken cancellationToken
    ) =>
        (
            await api.GetJsonAsync(
                "list pods",
                ApiPath.With(ApiPath.Of(ApiTypes.Pods, space), selector),
                cancellationToken
            )
        ).ListAt("items");
}
