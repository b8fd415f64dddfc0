using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>A cluster's PersistentVolumes, and the nodes and pods that decide where their data is.</summary>
/// <param name="Nodes">By name.</param>
public sealed record ClusterStorage(
    IReadOnlyList<ClusterVolume> Volumes,
    IReadOnlyDictionary<string, JsonObject> Nodes,
    IReadOnlyList<ClusterPod> Pods
)
{
    /// <summary>Begins the names of the pods through which a backup reads a claim that no other pod mounts.</summary>
    public const string ReaderPrefix = "dr-read-";

    /// <summary>Of temporary claims. Admission policies and quotas usually spare it.</summary>
    public const string TemporarySpace = "kube-system";

    /// <summary>What an account must be allowed to list.</summary>
    public static IReadOnlyList<ResourceType> Types =>
        [ApiTypes.Volumes, ApiTypes.Claims, ApiTypes.Nodes, ApiTypes.Pods];

    /// <summary>By <c>NAMESPACE/CLAIM</c>.</summary>
    public IReadOnlyDictionary<string, JsonObject> Claims { get; init; } = new Dictionary<string, JsonObject>();

    /// <param name="needsNodes">Whether nodes and pods are read even if the cluster has no volume.</param>
    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    public static async Task<ClusterStorage> ReadAsync(
        ApiClient api,
        bool needsNodes,
        CancellationToken cancellationToken
    )
    {
        var volumes = await api.ListAsync(ApiTypes.Volumes, volume => volume, cancellationToken);
        if (volumes.Count == 0 && !needsNodes)
        {
            return new ClusterStorage([], new Dictionary<string, JsonObject>(), []);
        }

        var claims = await api.ListAsync(ApiTypes.Claims, claim => claim, cancellationToken);
        var byVolume = claims.ToLookup(claim => claim.TextAt("spec", "volumeName"));
        var nodes = await api.ListAsync(ApiTypes.Nodes, node => node, cancellationToken);
        return new ClusterStorage(
            [.. volumes.Select(volume => Bind(volume, byVolume[volume.TextAt("metadata", "name")]))],
            nodes.ToDictionary(node => node.TextAt("metadata", "name")!),
            await ReadPodsAsync(api, cancellationToken)
        )
        {
            Claims = claims.ToDictionary(claim =>
                $"{claim.TextAt("metadata", "namespace")}/{claim.TextAt("metadata", "name")}"
            ),
        };
    }

    /// <summary>See <see cref="Manifests.ClusterLife.Uid"/>; null if the account may not list namespaces.</summary>
    public static async Task<string?> FindUidAsync(ApiClient api, CancellationToken cancellationToken) =>
        (await FindKubeSystemAsync(api, cancellationToken)).TextAt("metadata", "uid");

    /// <summary>Null if the account may not list namespaces.</summary>
    public static async Task<JsonObject?> FindKubeSystemAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            return await KubeSystem.ReadAsync(api, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return null;
        }
    }

    public static async Task<IReadOnlyList<ClusterPod>> ReadPodsAsync(
        ApiClient api,
        CancellationToken cancellationToken
    ) => [.. (await api.ListAsync(ApiTypes.Pods, ClusterPod.Of, cancellationToken)).OfType<ClusterPod>()];

    /// <summary>The pods that use a claim now.</summary>
    /// <param name="only">The one pod to ask for, as <c>NAMESPACE/NAME</c>; null for all.</param>
    public static async Task<List<ClusterPod>> ReadUsersAsync(
        ApiClient api,
        string claim,
        string? only,
        CancellationToken cancellationToken
    )
    {
        // why a list for one pod: the account of a backup may only list
        var path = ApiPath.With(
            ApiPath.Of(ApiTypes.Pods, ClaimName.Of(claim).Namespace),
            ("fieldSelector", only is null ? null : $"metadata.name={only.Split('/')[1]}")
        );
        var list = await api.GetJsonAsync($"list the pods of {claim}", path, cancellationToken);
        return
        [
            .. list.ListAt("items")
                .Select(pod => ClusterPod.Of(pod!.AsObject()))
                .OfType<ClusterPod>()
                .Where(pod => pod.Claims.Contains(claim)),
        ];
    }

    public static bool IsReady(JsonObject? node) => node.Condition("Ready").TextAt("status") == "True";

    /// <summary>Null if there is none of that name.</summary>
    public ClusterVolume? Find(string? volume) => Volumes.FirstOrDefault(found => found.Volume == volume);

    /// <summary>Whether the claim exists, and has no volume yet or has lost its volume.</summary>
    public bool LacksVolume(string claim) =>
        Claims.TryGetValue(claim, out var found) && Find(found.TextAt("spec", "volumeName")) is null;

    public IEnumerable<ClusterPod> PodsOf(ClusterVolume volume) => Pods.Where(pod => pod.Claims.Contains(volume.Name));

    public List<string> NodesUsing(ClusterVolume volume) =>
        [.. PodsOf(volume).Select(pod => pod.Node).OfType<string>().Distinct()];

    /// <summary>Whether its affinity allows one node only. Without an affinity, a pod finds an empty directory on another node.</summary>
    public bool IsPinned(ClusterVolume volume) => volume.HasAffinity && Nodes.Values.Count(volume.Allows) <= 1;

    /// <summary>The node that has the data; null if that cannot be determined. It may no longer exist.</summary>
    /// <param name="earlier">Where the data was at the last backup, if that is known.</param>
    public string? NodeOf(ClusterVolume volume, string? earlier)
    {
        var allowed = Nodes.Where(node => volume.Allows(node.Value)).Select(node => node.Key).ToList();
        var used = NodesUsing(volume);
        return (allowed, used) switch
        {
            ([], _) => volume.NamedNode ?? earlier,
            ([var only], _) => only,

            (_, []) => earlier,
            _ => used.Find(node => node == earlier) ?? used[0],
        };
    }

    /// <summary>The node's internal address, or else its name.</summary>
    public string AddressOf(string node) =>
        Nodes[node]
            .ListAt("status", "addresses")
            .FirstOrDefault(address => address.TextAt("type") == "InternalIP")
            .TextAt("address")
        ?? node;

    // A released volume still names its claim, and a new claim may have that name.
    private static ClusterVolume Bind(JsonObject volume, IEnumerable<JsonObject> claims)
    {
        var wanted = volume.At("spec", "claimRef");
        var claim = claims.FirstOrDefault(claim =>
            claim.TextAt("metadata", "namespace") == wanted.TextAt("namespace")
            && claim.TextAt("metadata", "name") == wanted.TextAt("name")
            && (wanted.TextAt("uid") is not { } uid || uid == claim.TextAt("metadata", "uid"))
        );
        var labels = new[] { claim, volume }.SelectMany(owner => owner.ObjectAt("metadata", "labels") ?? []);
        return new ClusterVolume(volume)
        {
            Claim = claim is null ? null : $"{wanted.TextAt("namespace")}/{wanted.TextAt("name")}",
            RestoredFrom = claim.TextAt("metadata", "annotations", HeldClaims.RestoredFrom),
            Restore = RestoreRecord.Parse(claim.Annotation(HeldClaims.Restored)),
            ExcludedPaths = claim.Annotation(PathPattern.Annotation) ?? "",
            Labels = labels.DistinctBy(label => label.Key).ToDictionary(label => label.Key, label => $"{label.Value}"),
        };
    }
}
