using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>What a namespace needs outside itself when it is restored into another cluster.</summary>
internal static class OutsideNeeds
{
    private const string IngressClass = "IngressClass";
    private const string NoIngress =
        "the cluster lacks it; install its controller, or give the Ingresses another ingressClassName";

    /// <summary>Whether an object works without a program of the cluster that it is from. A claim belongs to its own namespace.</summary>
    public static bool IsPortable(ObjectName name) =>
        name.Type is not { IsKubernetes: true, Kind: "StorageClass" or IngressClass or "PersistentVolumeClaim" };

    /// <summary>For a missing object that is not portable. The plan of a claim deals with its storage class.</summary>
    public static IEnumerable<LostObject> LossesOf(ObjectVersion version) =>
        version.Kind == IngressClass
            ? [new(version, $"{IngressClass}/{version.Name}", LossKind.Missing, NoIngress)]
            : [];

    /// <param name="definition">Of a custom type that the run creates.</param>
    public static Finding WithoutController(string definition) =>
        new(
            Severity.Notice,
            Codes.Objects.TypeMissing,
            definition,
            "is created, because the cluster lacks it; its controller may be missing too",
            "install that controller, unless this restore brings it"
        );

    /// <summary>The same from an export, for whole namespaces.</summary>
    /// <returns>An entry of a selection for each object that the cluster lacks, and a row for each that cannot be created.</returns>
    public static async Task<(List<string> Entries, List<RestoreItem> Rows)> FindInExportAsync(
        ApiClient client,
        TypeMatch types,
        ObjectArchive archive,
        IReadOnlySet<string> spaces,
        CancellationToken cancellationToken
    )
    {
        var stored = archive
            .ReadStored(entry =>
                entry.Namespace is null || spaces.Contains(entry.Namespace) || entry.Kind is "RoleBinding" or "Role"
            )
            .Where(item =>
                item.Name.Type != ApiTypes.Volumes
                && item.Name.Type.Name != CustomTypes.Definitions
                && item.Name.Type != ApiTypes.Namespaces
            )
            .Select(item => (item.Name, Needs: RestoreNode.Of(item.Name, item.Parse(), []).Needs))
            .ToLookup(item => spaces.Contains(item.Name.Namespace ?? ""));
        var referrers = stored[false]
            .Where(item => item.Needs.Any(need => spaces.Contains(need.Namespace ?? "")))
            .ToList();
        var needs = stored[true].Concat(referrers).SelectMany(item => item.Needs).ToHashSet();
        var entries = new List<string>();
        var rows = new List<RestoreItem>();
        foreach (
            var name in stored[false]
                .Select(item => item.Name)
                .Where(name => needs.Contains(ObjectNeed.For(name)))
                .Union(referrers.Select(item => item.Name))
        )
        {
            if (types.For(name) is { } served && await client.FindAsync(served, cancellationToken) is null)
            {
                var entry = string.Join('/', new[] { name.Type.Name, name.Namespace, name.Name }.OfType<string>());
                entries.AddRange(IsPortable(name) ? [entry] : []);
                rows.AddRange(
                    name.Type.Kind == IngressClass
                        ?
                        [
                            new(RestoreParts.Objects, $"{IngressClass}/{name.Name}", ItemState.NotRestored)
                            {
                                Reason = NoIngress,
                            },
                        ]
                        : []
                );
            }
        }

        return (entries, rows);
    }
}
