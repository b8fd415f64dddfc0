using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>The object by which a controller deploys others from a source, such as a Git repository. Pure.</summary>
/// <param name="Namespace">Null if it is not known.</param>
internal sealed record Deployer(string Group, string Kind, string? Namespace, string Name)
{
    public const string Argo = "argoproj.io";
    public const string Fleet = "fleet.cattle.io";
    public const string HelmController = "helm.cattle.io";
    public const string Unmanaged = "helmcharts.helm.cattle.io/unmanaged";

    private const string UnknownName = "NAME";

    public required string Title { get; init; }

    /// <summary>How to stop it.</summary>
    public required string Suspend { get; init; }

    /// <summary>How to start it again.</summary>
    public required string Resume { get; init; }

    /// <summary>Where the user changes what it deploys.</summary>
    public string Source { get; init; } = "its source";

    /// <summary>Those that an object names. A HelmChart leaves no trace in its objects.</summary>
    public static IEnumerable<Deployer> Of(JsonObject content) =>
        new[]
        {
            OfArgoCd(content),
            OfFlux(content, "kustomize", "Kustomization"),
            OfFlux(content, "helm", "HelmRelease"),
            OfFleet(content),
        }.OfType<Deployer>();

    /// <summary>Whether objects of this type define what is deployed. A stored version would end their suspension.</summary>
    public static bool IsType(ResourceType type) =>
        type
            is { Group: Argo, Kind: "Application" or "ApplicationSet" }
                or { Group: "kustomize.toolkit.fluxcd.io" or "helm.toolkit.fluxcd.io" }
                or { Group: Fleet, Kind: "GitRepo" or "Bundle" or "BundleDeployment" }
                or { Group: HelmController, Kind: "HelmChart" };

    public static Deployer HelmChart(string space, string name) =>
        new(HelmController, "HelmChart", space, name)
        {
            Title = $"the HelmChart {space}/{name}",
            Suspend = $"run `kubectl -n {space} annotate helmcharts.helm.cattle.io/{name} {Unmanaged}=true`",
            Resume = $"run `kubectl -n {space} annotate helmcharts.helm.cattle.io/{name} {Unmanaged}-`",
            Source = "that object, its HelmChartConfig, or their files in server/manifests on the servers",
        };

    // Helm charts also set app.kubernetes.io/instance, so that label alone does not identify Argo CD.
    private static Deployer? OfArgoCd(JsonObject content)
    {
        var application =
            content.Annotation("argocd.argoproj.io/tracking-id")?.Split(':')[0]
            ?? content.Label("argocd.argoproj.io/instance")
            ?? (
                ManagersOf(content).Any(manager => manager is "argocd-controller" or "argocd-application-controller")
                    ? content.Label("app.kubernetes.io/instance") ?? UnknownName
                    : null
            );
        // An application outside Argo CD's own namespace is recorded as NAMESPACE_NAME.
        return application?.Replace('_', '/') is { } name
            ? new(Argo, "Application", name.Split('/') is [var space, _] ? space : null, name.Split('/')[^1])
            {
                Title = $"the Argo CD application {name}",
                Suspend = $"run `argocd app set {name} --sync-policy none`",
                Resume = "restore its sync policy, and that of its parents",
            }
            : null;
    }

    private static Deployer? OfFlux(JsonObject content, string controller, string kind)
    {
        var prefix = $"{controller}.toolkit.fluxcd.io";
        var name = content.Label($"{prefix}/name");
        var space = content.Label($"{prefix}/namespace") ?? "NAMESPACE";
        name ??= ManagersOf(content).Contains($"{controller}-controller") ? UnknownName : null;
        return name is null
            ? null
            : new(prefix, kind, space, name)
            {
                Title = $"the Flux {kind} {space}/{name}",
                Suspend = $"run `flux suspend {kind.ToLowerInvariant()} {name} -n {space}`",
                Resume = $"run `flux resume {kind.ToLowerInvariant()} {name} -n {space}`",
            };
    }

    // Rancher's other controllers also set the id, but they name an owner, and use no Helm. The id is `default-BUNDLE`.
    private static Deployer? OfFleet(JsonObject content)
    {
        var id = content.Annotation("objectset.rio.cattle.io/id") ?? "";
        var isOfBundle =
            id.Length > 0
            && HelmRecord.ReleaseOf(content) is not null
            && content.Annotation("objectset.rio.cattle.io/owner-gvk") is null;
        var bundle = id.Split('-', 2) is [_, var rest] ? rest : UnknownName;
        return isOfBundle || ManagersOf(content).Contains("fleetagent")
            ? new(Fleet, "BundleDeployment", null, bundle)
            {
                Title = $"the Fleet bundle {bundle}",
                Suspend =
                    "in Rancher's own cluster, find its GitRepo with `kubectl get bundles -A -L fleet.cattle.io/repo-name`, "
                    + """and pause that with `kubectl -n NAMESPACE patch gitrepo/NAME --type merge -p '{"spec":{"paused":true}}'`""",
                Resume = "set spec.paused of its GitRepo to false",
                Source = "its Git repository",
            }
            : null;
    }

    private static IEnumerable<string?> ManagersOf(JsonObject content) =>
        content.ListAt("metadata", "managedFields").Select(entry => entry.TextAt("manager"));
}
