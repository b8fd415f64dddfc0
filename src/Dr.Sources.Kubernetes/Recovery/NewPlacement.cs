using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The nodes and storage classes of another cluster that take the place of those which the objects name.</summary>
/// <param name="Nodes">By a node that the cluster lacks.</param>
/// <param name="Classes">By a class of which the cluster cannot provide a volume.</param>
/// <param name="Provisioning">The classes of the cluster that have a provisioner.</param>
internal sealed record NewPlacement(
    IReadOnlyDictionary<string, string> Nodes,
    IReadOnlyDictionary<string, string> Classes,
    IReadOnlyList<string> Provisioning
)
{
    public static NewPlacement None { get; } =
        new(new Dictionary<string, string>(), new Dictionary<string, string>(), []);

    public static async Task<NewPlacement> ChooseAsync(
        ApiClient client,
        ObjectsInventory inventory,
        SelectedObjects selected,
        CancellationToken cancellationToken
    )
    {
        var classes = (await ListAsync(ApiTypes.StorageClasses))
            .Where(item => item.TextAt("provisioner") != "kubernetes.io/no-provisioner")
            .ToList();
        var claims = selected
            .All.FindAll(item => item.Name.Type == ApiTypes.Claims)
            .ConvertAll(claim => claim.Content!);
        var contents = selected.All.Select(item => item.Content!).Concat(claims.Select(VolumeOf).OfType<JsonObject>());
        var nodes = ChooseNodes(contents.SelectMany(NodeNames.In), await ListAsync(ApiTypes.Nodes));
        var volumes = await ListAsync(ApiTypes.Volumes);
        var bound = volumes.Select(volume =>
            $"{volume.TextAt("spec", "claimRef", "namespace")}/{volume.TextAt("spec", "claimRef", "name")}"
        );
        var available = volumes
            .Where(volume => volume.At("spec", "claimRef") is null)
            .Select(volume => volume.TextAt("spec", "storageClassName") ?? "")
            .Concat(classes.Select(NameOf));
        var lacking = claims
            .ExceptBy(bound, claim => $"{claim.TextAt("metadata", "namespace")}/{NameOf(claim)}")
            .Where(claim =>
                VolumeOf(claim) is not { } volume
                || PlannedChanges.DirectoryOf(volume) is null
                || NodeNames.In(volume).Any(nodes.ContainsKey)
            )
            .Select(PlannedClaim.ClassOf)
            .Except(available)
            .Select(name => name.Length > 0 ? name : PlannedClaim.NoClass)
            .Except(inventory.StorageClasses.Keys);
        var standard = classes is [var only]
            ? only
            : classes.Find(item => item.Annotation("storageclass.kubernetes.io/is-default-class") == "true");
        return new(
            nodes,
            standard is null ? [] : lacking.ToDictionary(name => name, _ => NameOf(standard)),
            classes.ConvertAll(NameOf)
        );

        JsonObject? VolumeOf(JsonObject claim) =>
            selected.Volumes.GetValueOrDefault(claim.TextAt("spec", "volumeName") ?? "");

        async Task<IReadOnlyList<JsonObject>> ListAsync(ResourceType type)
        {
            try
            {
                return await client.ListAsync(type, item => item, cancellationToken);
            }
            catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
            {
                // The objects are then written as they are.
                return [];
            }
        }
    }

    /// <summary>Whether a claim is better served by a new volume than by a copy of this PersistentVolume.</summary>
    public bool PrefersNew(JsonObject volume) =>
        Provisioning.Contains(volume.TextAt("spec", "storageClassName") ?? "")
        && (
            volume.Annotation("pv.kubernetes.io/provisioned-by") is not null
            || NodeNames.In(volume).Any(Nodes.ContainsKey)
        );

    /// <param name="used">The nodes that the written objects name.</param>
    public IEnumerable<Finding> Describe(IEnumerable<string> used)
    {
        const string Source = "a chart or a repository that names it must be changed before it is deployed again";
        return
        [
            .. Classes.Select(pair =>
                Notice(
                    $"storage class {pair.Key}",
                    pair.Value,
                    $"--storage-class '{pair.Key}=CLASS' chooses another; {Source}"
                )
            ),
            .. Nodes.IntersectBy(used, pair => pair.Key).Select(pair => Notice($"node {pair.Key}", pair.Value, Source)),
        ];

        static Finding Notice(string subject, string other, string hint) =>
            new(
                Severity.Notice,
                Codes.Objects.OtherTarget,
                subject,
                $"is not in this cluster, so {other} takes its place",
                hint
            );
    }

    private static string NameOf(JsonObject item) => item.TextAt("metadata", "name")!;

    // Nodes that take any pod come first. Different nodes stay different, as far as there are enough.
    private static Dictionary<string, string> ChooseNodes(IEnumerable<string> named, IReadOnlyList<JsonObject> nodes)
    {
        var usable = nodes
            .Where(node =>
                !node.IsTrueAt("spec", "unschedulable") && node.Condition("Ready").TextAt("status") != "Unknown"
            )
            .GroupBy(node => node.ListAt("spec", "taints").Any(taint => taint.TextAt("effect") != "PreferNoSchedule"))
            .MinBy(same => same.Key)
            ?.Select(node => node.Label(NodeNames.HostnameLabel) ?? NameOf(node))
            .Order(StringComparer.Ordinal)
            .ToList();
        return usable is null
            ? []
            : named
                .Except(nodes.SelectMany(node => new[] { NameOf(node), node.Label(NodeNames.HostnameLabel) ?? "" }))
                .Order(StringComparer.Ordinal)
                .Index()
                .ToDictionary(pair => pair.Item, pair => usable[pair.Index % usable.Count]);
    }
}
