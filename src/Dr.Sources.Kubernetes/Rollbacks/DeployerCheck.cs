using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Finds what deploys an application, and checks that it is suspended.</summary>
internal sealed class DeployerCheck(ApiClient client, TypeMatch types, Obstacles obstacles)
{
    private const string SyncPolicy = "/spec/syncPolicy";

    private readonly HashSet<Deployer> _checked = [];

    /// <returns>By the key of an object: its deployers.</returns>
    public async Task<ILookup<string, Deployer>> RunAsync(ApplicationStates states, CancellationToken cancellationToken)
    {
        var charts = (await ListAsync(Deployer.HelmController, "HelmChart", null, cancellationToken)).ToLookup(
            chart => $"{NamespaceOfRelease(chart)}/{chart.TextAt("metadata", "name")}",
            chart => Deployer.HelmChart(chart.TextAt("metadata", "namespace")!, chart.TextAt("metadata", "name")!)
        );
        // A workload that was deleted would be deployed again too.
        var found = (
            from item in states.Live.Values.UnionBy(states.Wanted.Values, item => item.Key)
            from deployer in Deployer.Of(item.Content).Concat(charts[HelmRecord.ReleaseOf(item.Content) ?? ""])
            select (Item: item, Deployer: deployer)
        ).ToList();
        foreach (var (_, deployer) in found.Where(pair => RestartsPods(pair.Item.Name.Type)))
        {
            await CheckAsync(deployer, isParent: false, cancellationToken);
        }

        return found.ToLookup(pair => pair.Item.Key, pair => pair.Deployer);
    }

    private static bool RestartsPods(ResourceType type) => StopMark.AppliesTo(type) || Hibernation.AppliesTo(type);

    private static string? NamespaceOfRelease(JsonObject chart) =>
        chart.TextAt("spec", "targetNamespace") is { Length: > 0 } space
            ? space
            : chart.TextAt("metadata", "namespace");

    private static bool IsSuspended(Deployer deployer, JsonObject content) =>
        deployer.Group switch
        {
            Deployer.Argo => !Synchronizes(content["spec"]),
            Deployer.Fleet => content.IsTrueAt("spec", "paused"),
            Deployer.HelmController => content.Annotation(Deployer.Unmanaged) is not null,
            _ => content.IsTrueAt("spec", "suspend"),
        };

    private static bool Synchronizes(JsonNode? spec) =>
        spec.At("syncPolicy", "automated") is { } automated
        && (automated.At("enabled") is null || automated.IsTrueAt("enabled"));

    // Fleet's own objects name the GitRepo, but they are here only in Rancher's cluster.
    private static string HintFor(Deployer deployer, JsonObject? running) =>
        running?.Label("fleet.cattle.io/repo-name") is { } repository
        && running.Label("fleet.cattle.io/bundle-namespace") is { } space
            ? $$$"""run `kubectl -n {{{space}}} patch gitrepo/{{{repository}}} --type merge -p '{"spec":{"paused":true}}'`"""
            : deployer.Suspend;

    private static bool LeavesPolicy(JsonObject set, string application) =>
        set.ListAt("spec", "ignoreApplicationDifferences")
            .Where(rule => (rule.TextAt("name") ?? application) == application)
            .SelectMany(rule => rule.ListAt("jsonPointers").Concat(rule.ListAt("jqPathExpressions")))
            .Any(path => $"{path}".Replace('.', '/') is SyncPolicy or $"{SyncPolicy}/automated");

    private static string ExemptionFrom(JsonObject set, string application)
    {
        var rule = $$"""{"name":"{{application}}","jsonPointers":["{{SyncPolicy}}"]}""";
        var (end, value) = set.At("spec", "ignoreApplicationDifferences") is null ? ("", $"[{rule}]") : ("/-", rule);
        var patch = $$"""[{"op":"add","path":"/spec/ignoreApplicationDifferences{{end}}","value":{{value}}}]""";
        return $"run `kubectl -n {set.TextAt("metadata", "namespace")} patch applicationset/{set.TextAt("metadata", "name")} --type json -p '{patch}'`";
    }

    /// <param name="isParent">It deploys another deployer. Dr cannot know whether it would end the suspension of that.</param>
    private async Task CheckAsync(Deployer deployer, bool isParent, CancellationToken cancellationToken)
    {
        if (!_checked.Add(deployer))
        {
            return;
        }

        var found = await FindAsync(deployer, cancellationToken);
        foreach (var application in found.Where(_ => deployer.Group == Deployer.Argo))
        {
            await CheckApplicationAsync(deployer, application, cancellationToken);
        }

        // The controller may run in another cluster.
        var running = found.Find(content => !IsSuspended(deployer, content));
        if (found.Count == 0 || (isParent && running is not null))
        {
            obstacles.AddUnlessSuspended($"{deployer.Title} may start its pods again", HintFor(deployer, running));
        }
        else if (running is not null)
        {
            obstacles.Add($"{deployer.Title} would start its pods again", HintFor(deployer, running));
        }
    }

    // What would restore its sync policy comes first in the hint.
    private async Task CheckApplicationAsync(
        Deployer deployer,
        JsonObject application,
        CancellationToken cancellationToken
    )
    {
        var space = application.TextAt("metadata", "namespace");
        var owners = OwnerReference
            .Of(application)
            .Where(owner => owner.Kind == "ApplicationSet")
            .Select(owner => owner.Name)
            .ToList();
        var sets = owners.Count == 0 ? [] : await ListAsync(Deployer.Argo, "ApplicationSet", space, cancellationToken);
        sets = sets.FindAll(set => owners.Contains(set.TextAt("metadata", "name")!));
        foreach (var parent in sets.Append(application).SelectMany(Deployer.Of))
        {
            await CheckAsync(parent, isParent: true, cancellationToken);
        }

        foreach (var set in sets.Where(set => !LeavesPolicy(set, deployer.Name)))
        {
            if (Synchronizes(application["spec"]) || Synchronizes(set.At("spec", "template", "spec")))
            {
                obstacles.Add(
                    $"the ApplicationSet {space}/{set.TextAt("metadata", "name")} restores the sync policy of {deployer.Title}",
                    ExemptionFrom(set, deployer.Name)
                );
            }
        }

        if (application["operation"] is not null)
        {
            obstacles.Add(
                $"{deployer.Title} is being synchronized",
                $"wait, or run `argocd app terminate-op {space}/{deployer.Name}`"
            );
        }
    }

    private async Task<List<JsonObject>> FindAsync(Deployer deployer, CancellationToken cancellationToken) =>
        (await ListAsync(deployer.Group, deployer.Kind, deployer.Namespace, cancellationToken)).FindAll(content =>
            content.TextAt("metadata", "name") == deployer.Name
        );

    private async Task<List<JsonObject>> ListAsync(
        string group,
        string kind,
        string? space,
        CancellationToken cancellationToken
    ) =>
        types.For(group, kind) is { } type
            ? [.. await new ObjectList(client, type, space).SelectAsync(content => content, cancellationToken)]
            : [];
}
