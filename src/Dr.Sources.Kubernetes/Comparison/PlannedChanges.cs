using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Applies what a plan has decided about single objects: names, addresses and volumes. Pure.</summary>
public sealed class PlannedChanges(
    ObjectsInventory inventory,
    SelectionPlan? selection = null,
    IReadOnlyList<PlannedClaim>? claims = null
)
{
    public const string ExternalName = "external-dns.alpha.kubernetes.io/hostname";

    private readonly SelectionPlan _selection = selection ?? new(0);
    private readonly Dictionary<string, PlannedClaim> _claims = (claims ?? []).ToDictionary(claim => claim.Name);
    private readonly ILookup<string?, PlannedClaim> _templates = (claims ?? []).ToLookup(claim => claim.Template);

    public NamespaceMapping Mapping { get; } = new(inventory.NamespaceMapping, inventory.Clones);

    /// <summary>By a node of another cluster: the one that takes its place. Null if there is none.</summary>
    public IReadOnlyDictionary<string, string>? Nodes { get; init; }

    /// <summary>The Namespace objects that selected Secrets need.</summary>
    public IEnumerable<ObjectNeed> Needs =>
        _selection.SecretNamespaces.Select(space => ObjectNeed.For(new ObjectName(ApiTypes.Namespaces, null, space)));

    /// <summary>Whether a claim's volume is created from this PersistentVolume.</summary>
    public bool IsTemplate(ObjectName captured) =>
        captured.Type == ApiTypes.Volumes && _templates.Contains(captured.Name);

    public bool IsOmitted(ObjectName captured) =>
        Mapping.IsDisplaced(captured)
        || _selection
            .Colliding.Concat(_selection.PresentDependencies)
            .Concat(_selection.Untouched ?? [])
            .Contains($"{Mapping.Of(captured)}");

    /// <param name="content">Is modified.</param>
    /// <returns>Its name in the target.</returns>
    public ObjectName Apply(ObjectName captured, JsonObject content)
    {
        NodeNames.Apply(content, Nodes);
        if (IsTemplate(captured))
        {
            var claim = _templates[captured.Name].First();
            Reserve(content, claim);
            return captured with { Name = claim.Volume! };
        }

        var name = Mapping.Apply(captured, content);
        if (name.Type == ApiTypes.Claims && _claims.TryGetValue($"{name.Namespace}/{name.Name}", out var planned))
        {
            Bind(content, planned);
        }
        else if (name.Type == ApiTypes.Services)
        {
            ClearAddresses($"{name}", content);
        }
        else if (_selection.Stopped.Contains($"{name}"))
        {
            StoppedWorkloads.Stop(name, content);
        }

        return name;
    }

    /// <summary>Turns a captured PersistentVolume into the one that a claim gets. A copy has a directory beside the original's.</summary>
    public static void Reserve(JsonObject volume, PlannedClaim claim)
    {
        var spec = volume.ObjectAt("spec")!;
        var space = ClaimName.Of(claim.Name).Namespace;
        var name = ClaimName.Of(claim.Name).Name;
        volume["metadata"]!["name"] = claim.Volume;
        volume.ObjectAt("metadata")!.RemoveWithin("annotations", HeldClaims.LentBy);
        spec["claimRef"] = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = ApiTypes.Claims.Kind,
            ["name"] = name,
            ["namespace"] = space,
        };
        if (claim.Name != claim.Captured && DirectoryOf(volume) is { } directory)
        {
            directory["path"] = $"{directory.TextAt("path")!.TrimEnd('/')}-{space}";
            volume.ObjectAt("metadata")!.RemoveWithin("annotations", LeakScanner.LastApplied);
        }
    }

    /// <summary>The source of a volume that is a directory on a node; null for any other.</summary>
    public static JsonObject? DirectoryOf(JsonObject volume) =>
        volume.TextAt("spec", "volumeMode") == "Block"
        || volume.TextAt("spec", "hostPath", "type") is not (null or "" or "Directory" or "DirectoryOrCreate")
            ? null
            : volume.ObjectAt("spec", "hostPath") ?? volume.ObjectAt("spec", "local");

    private static void Bind(JsonObject content, PlannedClaim claim)
    {
        var spec = content.ObjectAt("spec")!;
        spec.Remove("volumeName");
        if (claim.Volume is not null)
        {
            spec["volumeName"] = claim.Volume;
        }
        else
        {
            content.ObjectAt("metadata")!.RemoveWithin("annotations", HeldClaims.ProvisionerAnnotations);
        }
    }

    private void ClearAddresses(string name, JsonObject service)
    {
        var spec = service.ObjectAt("spec")!;
        AddressRule Rule(IReadOnlyList<string> cleared) =>
            cleared.Contains(name) ? AddressRule.Cleared : AddressRule.Keep;
        new ServiceChanges(
            new ObjectsInventory
            {
                ClusterIPs = Rule(_selection.NewClusterIPs),
                NodePorts = Rule(_selection.NewNodePorts),
                LoadBalancers = Rule(_selection.NoExternalAddress),
            }
        ).Apply(spec);
        if (_selection.NoExternalAddress.Contains(name))
        {
            spec.Remove("externalIPs");
            service.ObjectAt("metadata")!.RemoveWithin("annotations", ExternalName);
        }
    }
}
