using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Recognizes the controllers that keep objects in a state of their own, by field managers, labels and owners. Pure.</summary>
public sealed class Reconcilers
{
    private readonly SortedDictionary<string, Reconciler> _found = new(StringComparer.Ordinal);

    public IReadOnlyList<Reconciler> All => [.. _found.Values];

    /// <param name="content">With its field managers, if they are known.</param>
    public void Note(ObjectName name, JsonObject content, IReadOnlyList<OwnerReference> owners)
    {
        (string Name, string Suspend)?[] found =
        [
            .. Deployer.Of(content).Select(deployer => (deployer.Title, deployer.Suspend)),
            Operator(name, content, owners),
        ];
        foreach (var (reconciler, suspend) in found.OfType<(string, string)>())
        {
            _found[reconciler] = new(reconciler, (_found.GetValueOrDefault(reconciler)?.Objects ?? 0) + 1, suspend);
        }
    }

    // A running operator may act on a new custom resource before its status is written, or recreate the objects that it owns.
    private static (string, string)? Operator(ObjectName name, JsonObject content, IReadOnlyList<OwnerReference> owners)
    {
        var owner = owners.FirstOrDefault(owner =>
            owner.Controller && !new ResourceType(owner.Group, "", owner.Kind, "", true).IsKubernetes
        );
        var hasStatus = !name.Type.IsKubernetes && content.ObjectAt("status") is { Count: > 0 };
        var kind =
            owner is not null ? $"{owner.Kind}.{owner.Group}"
            : hasStatus ? $"{name.Type.Kind}.{name.Type.Group}"
            : null;
        return kind is null
            ? null
            : ($"the operator of {kind}", "if it runs, scale it to 0 until the restore has ended");
    }
}
