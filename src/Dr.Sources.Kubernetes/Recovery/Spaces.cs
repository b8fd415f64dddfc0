using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Namespaces that a cluster has.</summary>
internal static class Spaces
{
    public static async Task<IReadOnlySet<string>> ReadAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var names = await client.ListAsync(
            ApiTypes.Namespaces,
            space => (string)space["metadata"]!["name"]!,
            cancellationToken
        );
        return names.ToHashSet(StringComparer.Ordinal);
    }
}
