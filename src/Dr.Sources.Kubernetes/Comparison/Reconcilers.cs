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
            .. DeployersOf(content).Select(deployer => (deployer.Title, deployer.Suspend)),
            Operator(name, content, owners),
        ];
        foreach (var (reconciler, suspend) in found.OfType<(string, string)>())
        {
            _found[reconciler] = new(reconciler, (_found.GetValueOrDefault(reconciler)?.Objects ?? 0) + 1, suspend);
        }
    }

    internal static IEnumerable<Deployer> DeployersOf(JsonObject content) =>
        new[]
        {
            ArgoCd(content),
            Flux(content, "kustomize", "Kustomization"),
            Flux(content, "helm", "HelmRelease"),
        }.OfType<Deployer>();

    // Helm charts also set app.kubernetes.io/instance, so that label alone does not identify Argo CD.
    private static Deployer? ArgoCd(JsonObject content)
    {
        var application =
            content.Annotation("argocd.argoproj.io/tracking-id")?.Split(':')[0]
            ?? content.Label("argocd.argoproj.io/instance")
            ?? (
                ManagersOf(content).Any(manager => manager is "argocd-controller" or "argocd-application-controller")
                    ? content.Label("app.kubernetes.io/instance") ?? "NAME"
                    : null
            );
        // An application outside Argo CD's own namespace is recorded as NAMESPACE_NAME.
        return application?.Replace('_', '/') is { } name
            ? new(
                "argoproj.io",
                "Application",
                name.Split('/') is [var space, _] ? space : null,
                name.Split('/')[^1],
                $"the Argo CD application {name}",
                $"run `argocd app set {name} --sync-policy none`"
            )
            : null;
    }

    private static Deployer? Flux(JsonObject content, string controller, string kind)
    {
        var prefix = $"{controller}.toolkit.fluxcd.io";
        var name = content.Label($"{prefix}/name");
        var space = content.Label($"{prefix}/namespace") ?? "NAMESPACE";
        name ??= ManagersOf(content).Contains($"{controller}-controller") ? "NAME" : null;
        return name is null
            ? null
            : new(
                prefix,
                kind,
                space,
                name,
                $"the Flux {kind} {space}/{name}",
                $"run `flux suspend {kind.ToLowerInvariant()} {name} -n {space}`"
            );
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

    private static IEnumerable<string?> ManagersOf(JsonObject content) =>
        content.ListAt("metadata", "managedFields").Select(entry => entry.TextAt("manager"));
}

/// <summary>The object by which Argo CD or Flux deploys others.</summary>
/// <param name="Namespace">Null if it is not known.</param>
/// <param name="Suspend">How to stop it.</param>
internal sealed record Deployer(
    string Group,
    string Kind,
    string? Namespace,
    string Name,
    string Title,
    string Suspend
);
