using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>The StatefulSets and Deployments of one namespace, by the claims that they use. Claims are <c>NAMESPACE/CLAIM</c>.</summary>
internal sealed class ClaimWorkloads(IReadOnlyList<JsonObject> workloads)
{
    /// <summary>What a container runtime puts in front of an image name without a host.</summary>
    public const string DefaultPrefix = "docker.io/";

    /// <summary>An account that may not list them gets none.</summary>
    public static async Task<ClaimWorkloads> ReadAsync(ApiClient api, string space, CancellationToken cancellationToken)
    {
        try
        {
            return new([.. await ListAsync(ApiTypes.StatefulSets), .. await ListAsync(ApiTypes.Deployments)]);
        }
        catch (ClusterException exception)
            when (exception.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.NotFound)
        {
            return new([]);
        }

        Task<IReadOnlyList<JsonObject>> ListAsync(ResourceType type) =>
            new ObjectList(api, type, space).SelectAsync(item => item, cancellationToken);
    }

    /// <param name="claim">Without its namespace.</param>
    /// <returns>Null unless it is a StatefulSet, and the claim is made from one of its templates.</returns>
    public static int? OrdinalOf(JsonObject item, string claim) =>
        item.ListAt("spec", "volumeClaimTemplates")
            .Any(template =>
                $"{template.TextAt("metadata", "name")}-{item.TextAt("metadata", "name")}-"
                == claim[..(claim.LastIndexOf('-') + 1)]
            ) && int.TryParse(claim.Split('-')[^1], CultureInfo.InvariantCulture, out var ordinal)
            ? ordinal
            : null;

    /// <summary>Whether a workload has so few replicas that none of its pods uses the claim.</summary>
    /// <param name="claim">Without its namespace.</param>
    public static bool IsScaledDown(JsonObject item, string claim) =>
        (long?)item.At("spec", "replicas") is { } replicas
        && (replicas == 0 || OrdinalOf(item, claim) >= replicas + ((long?)item.At("spec", "ordinals", "start") ?? 0));

    /// <summary>The name under which a container runtime lists an image.</summary>
    public static string FullNameOf(string image)
    {
        var name = image.Split('@')[0];
        var tag = name.IndexOf(':', name.LastIndexOf('/') + 1);
        var version = tag < 0 ? ":latest" : name[tag..];
        var repository = (tag < 0 ? name : name[..tag]).Split('/') switch
        {
            [var only] => $"{DefaultPrefix}library/{only}",
            [var host, var only] when $"{host}/" == DefaultPrefix => $"{DefaultPrefix}library/{only}",
            var path when path[0] == "localhost" || path[0].AsSpan().ContainsAny('.', ':') => string.Join('/', path),
            var path => DefaultPrefix + string.Join('/', path),
        };
        return repository + (name == image ? version : image[name.Length..]);
    }

    /// <returns>Null if none uses the claim.</returns>
    public bool? WantsPodFor(string claim) =>
        UsersOf(claim) is [_, ..] users
            ? !users.TrueForAll(user => IsScaledDown(user, ClaimName.Of(claim).Name))
            : null;

    public IEnumerable<string> ImagesOf(string claim) =>
        UsersOf(claim)
            .SelectMany(user => user.ListAt("spec", "template", "spec", "containers"))
            .Select(container => container.TextAt("image"))
            .OfType<string>();

    private List<JsonObject> UsersOf(string claim)
    {
        var name = ClaimName.Of(claim).Name;
        return
        [
            .. workloads.Where(item =>
                OrdinalOf(item, name) is not null || item.ListAt("spec", "template", "spec", "volumes").Any(IsNamed)
            ),
        ];

        bool IsNamed(JsonNode? volume) => volume.TextAt("persistentVolumeClaim", "claimName") == name;
    }
}
