using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds out from the spec of a pod or a workload whether it mounts a claim. Pure.</summary>
internal static class ClaimUse
{
    /// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
    public static bool Any(JsonObject content, IReadOnlySet<string> claims)
    {
        var (space, name) = (content.TextAt("metadata", "namespace"), content.TextAt("metadata", "name"));
        var (first, replicas) = (
            (int?)(long?)content.At("spec", "ordinals", "start") ?? 0,
            (int?)(long?)content.At("spec", "replicas") ?? 0
        );
        var named = (content.At("spec", "template") ?? content)
            .ListAt("spec", "volumes")
            .Select(volume => volume.TextAt("persistentVolumeClaim", "claimName"));
        var generated =
            from template in content.ListAt("spec", "volumeClaimTemplates")
            from ordinal in Enumerable.Range(first, replicas)
            select string.Create(
                CultureInfo.InvariantCulture,
                $"{template.TextAt("metadata", "name")}-{name}-{ordinal}"
            );
        return named.Concat(generated).Any(claim => claims.Contains($"{space}/{claim}"));
    }
}
