using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes the definitions of custom types and waits until the server serves them.</summary>
internal sealed class TypesAction(TargetCluster target, ReplacedObjects replaced, TimeProvider clock) : IStepAction
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public string Name => ObjectsSteps.Types;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        var definitions = staged.Objects.Where(item => item.Name.Type.Name == CustomTypes.Definitions).ToList();
        using var progress = new LoadProgress(context.Folder);
        var load = new ObjectLoad(client, types, staged, target.Inventory, replaced);
        var result = await progress.OnceAsync(
            "definitions",
            name => load.WriteAsync(name, definitions, _ => { }, cancellationToken)
        );
        var late = await AwaitAsync(client, types, definitions, result, cancellationToken);
        if (definitions.Count > 0)
        {
            target.ForgetTypes();
        }

        var text =
            $"{result.Written} written, {result.Kept} kept, {definitions.Count - late.Count - result.NotWritten.Count} established";
        return StepOutcome.Of(text, late);
    }

    /// <summary>Returns findings for the definitions that are not served in time.</summary>
    private async Task<IReadOnlyList<Finding>> AwaitAsync(
        ApiClient client,
        TypeMatch types,
        List<StagedObject> definitions,
        WaveResult result,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(clock, s_timeout, s_pause);
        var open = definitions.Where(definition => !result.NotWritten.Contains($"{definition.Name}")).ToList();
        do
        {
            var waiting = new List<StagedObject>();
            foreach (var one in open)
            {
                var found = await client.FindAsync(types.For(one.Name)!, cancellationToken);
                if (!IsEstablished(found) || !await IsServedAsync(client, found!, cancellationToken))
                {
                    waiting.Add(one);
                }
            }

            open = waiting;
        } while (open.Count > 0 && await poll.NextAsync(cancellationToken));

        return
        [
            .. open.Select(item => new Finding(
                Severity.Critical,
                Codes.Objects.DefinitionNotServed,
                $"{item.Name}",
                $"the server does not serve it within {s_timeout.TotalSeconds:0} s",
                "check its conditions with kubectl get crd -o yaml; until it is served, its objects are refused"
            )),
        ];
    }

    private static bool IsEstablished(JsonObject? found) =>
        (found?["status"]?["conditions"] as JsonArray ?? []).Any(condition =>
            (string?)condition?["type"] == "Established" && (string?)condition["status"] == "True"
        );

    // The condition is set shortly before the server serves the type, and longer before discovery lists it.
    private static async Task<bool> IsServedAsync(
        ApiClient client,
        JsonObject definition,
        CancellationToken cancellationToken
    )
    {
        var spec = definition["spec"]!;
        var group = (string)spec["group"]!;
        var plural = (string)spec["names"]!["plural"]!;
        var versions = (spec["versions"] as JsonArray ?? [])
            .Where(version => (bool?)version?["served"] == true)
            .Select(version => (string)version!["name"]!);
        foreach (var version in versions)
        {
            var path = ApiPath.Of(group, version);
            var request = ApiRequest.Get($"read the types of {path[1..]}", path) with { MayBeMissing = true };
            try
            {
                var types = (await client.AnswerAsync(request, cancellationToken)).ToJson();
                if (!(types["resources"] as JsonArray ?? []).Any(type => (string?)type?["name"] == plural))
                {
                    return false;
                }
            }
            catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
            {
                return false;
            }
        }

        return true;
    }
}
