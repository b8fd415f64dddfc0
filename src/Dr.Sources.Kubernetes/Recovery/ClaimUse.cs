using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds out from the spec of a pod or a workload whether it mounts a claim. Pure.</summary>
public static class ClaimUse
{
    /// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
    public static bool Any(JsonObject content, IReadOnlySet<string> claims) =>
        NamesIn(content).Any(claim => claims.Contains($"{content.TextAt("metadata", "namespace")}/{claim}"));

    /// <summary>Whether it names a claim of its namespace, or has a template for it.</summary>
    public static bool Mounts(JsonObject content, string claim) =>
        NamesAndPrefixesIn(content).Intersect(NameAndPrefixOf(claim)).Any();

    /// <summary>The claims that it names, and what those of its templates start with, whatever its number of replicas.</summary>
    public static IEnumerable<string> NamesAndPrefixesIn(JsonObject content) =>
        PodSpecs
            .In(content)
            .SelectMany(pod => pod.Spec.ListAt("volumes"))
            .Select(volume => volume.TextAt("persistentVolumeClaim", "claimName"))
            .OfType<string>()
            .Concat(
                content
                    .ListAt("spec", "volumeClaimTemplates")
                    .Select(template => $"{template.TextAt("metadata", "name")}-{content.TextAt("metadata", "name")}-")
            );

    /// <summary>The entries of <see cref="NamesAndPrefixesIn"/> that match a claim.</summary>
    public static IEnumerable<string> NameAndPrefixOf(string claim) =>
        claim.TrimEnd([.. "0123456789"]) is [.., '-'] prefix ? [claim, prefix] : [claim];

    public static IEnumerable<string> NamesIn(JsonObject content)
    {
        if (PodSpecs.In(content).FirstOrDefault().Spec is not { } pod)
        {
            return [];
        }

        var name = content.TextAt("metadata", "name");
        var first = (int?)(long?)content.At("spec", "ordinals", "start") ?? 0;
        var replicas = (int?)(long?)content.At("spec", "replicas") ?? 0;
        var named = pod.ListAt("volumes").Select(volume => volume.TextAt("persistentVolumeClaim", "claimName"));
        var generated =
            from template in content.ListAt("spec", "volumeClaimTemplates")
            from ordinal in Enumerable.Range(first, replicas)
            select string.Create(
                CultureInfo.InvariantCulture,
                $"{template.TextAt("metadata", "name")}-{name}-{ordinal}"
            );
        return named.Concat(generated).OfType<string>();
    }
}
