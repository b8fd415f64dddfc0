using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes.DataOnly;

/// <summary>Records which workloads the run starts again, and which pods run before it replaces their files.</summary>
internal sealed class PresentWorkloadsAction(TargetCluster target) : IStepAction
{
    public string Name => ObjectsSteps.Workloads;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var changes = RollbackChanges.Of(context.Plan);
        var started = changes
            .Stopped.Concat(changes.Recreated)
            .Select(item => item.ToName())
            .Where(name => Workload.Types.Contains(name.Type) || name.Type == ApiTypes.Pods)
            .ToDictionary(name => $"{name}", Workload.NameOf);
        var running = await new WorkloadsAction(target).ReadRunningAsync(context, cancellationToken);
        return StepOutcome.With(HumanText.Count(started.Count, "workload"), new ListedWorkloads(started, running), []);
    }
}

/// <summary>Writes the stored values into the Secrets of the stopped application.</summary>
internal sealed class DataSecretsAction(TargetCluster target, RestoreSource source) : IStepAction
{
    public string Name => ObjectsSteps.Secrets;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        await StopAction.RequireStoppedAsync(client, context, cancellationToken);
        var values = await DataValues.ReadAsync(source, context.Plan.Inventory, cancellationToken);
        var saved = SavedObjects.ReadAll(context.Folder, source);
        foreach (var name in values.Secrets)
        {
            // An earlier attempt may have deleted an immutable one.
            var live = await client.FindAsync(name, cancellationToken);
            var present =
                live ?? saved.Find(item => item.Name == name)?.Content ?? throw Refusal(name, "it was deleted");
            try
            {
                await (
                    values.AreIn(name, live)
                        ? Task.CompletedTask
                        : WriteAsync(client, new(name, values.Into(name, present)), live, cancellationToken)
                );
            }
            catch (ClusterException exception) when (exception.Status is { } status)
            {
                // A webhook may quote the values.
                throw Refusal(name, $"the API server refused it with HTTP {status.Code}");
            }
        }

        return StepOutcome.Of(HumanText.Count(values.Secrets.Count(), "Secret"));
    }

    private static DrException Refusal(ObjectName name, string why) =>
        new(ErrorCode.Failed, $"cannot write {name}: {why}", "remove the cause");

    private static async Task WriteAsync(
        ApiClient client,
        ServedObject wanted,
        JsonObject? live,
        CancellationToken cancellationToken
    )
    {
        if (live is not null && !live.IsTrueAt("immutable"))
        {
            await client.ReplaceAsync(wanted.Name, ObjectWriter.Bytes(wanted.Content), cancellationToken, live);
        }
        else
        {
            await LiveObject.Of(wanted).DeleteAsync(client, new() { Existing = live }, cancellationToken);
            await StartAction.CreateAgainAsync(client, wanted, cancellationToken);
        }

        await new ObjectWriter(client).DisownAsync(wanted.Name, cancellationToken);
    }
}

/// <summary>Gives the stopped workloads their former values, and creates the Jobs and pods again that the stop has deleted.</summary>
internal sealed class StartAction(TargetCluster target, RestoreSource source) : IStepAction
{
    public string Name => ObjectsSteps.Load;

    public static async Task CreateAgainAsync(ApiClient client, ServedObject saved, CancellationToken cancellationToken)
    {
        var content = DecodedObjects.Stripped(saved.Name, saved.Content.DeepClone().AsObject());
        content["metadata"]!["ownerReferences"] = saved.Content.At("metadata", "ownerReferences")?.DeepClone();
        new ObjectChanges(new()).Apply(saved.Name, content);
        await client.CreateAsync(
            saved.Name.Type,
            saved.Name.Namespace,
            ObjectWriter.Bytes(content),
            ApiWrite.Plain,
            cancellationToken
        );
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var changes = RollbackChanges.Of(context);
        var saved = SavedObjects.ReadAll(context.Folder, source);
        foreach (var name in changes.Stopped.Select(workload => workload.ToName()))
        {
            if (
                await client.FindAsync(name, cancellationToken) is { } live
                && StopMark.StartOf(name.Type, live) is { } patch
            )
            {
                await client.MergeAsync(name, ObjectWriter.Bytes(patch), new() { Existing = live }, cancellationToken);
            }

            await new ObjectWriter(client).DisownAsync(name, cancellationToken);
        }

        foreach (var cluster in saved.Where(Hibernation.IsOn))
        {
            await new ObjectWriter(client).MergeAsync(cluster.Name, Hibernation.End(), cancellationToken);
        }

        foreach (
            var item in saved.Where(item =>
                ApplicationPods.IsUnfinished(item) && changes.Recreated.Contains(LiveObject.Of(item))
            )
        )
        {
            if (await client.FindAsync(item.Name, cancellationToken) is null)
            {
                await CreateAgainAsync(client, item, cancellationToken);
            }
        }

        return StepOutcome.With(
            $"{HumanText.Count(changes.Stopped.Count, "workload")} started",
            new WaveResult(Name, changes.Stopped.Count, 0, [], [], []),
            []
        );
    }
}

/// <summary>Reads the Secrets when the application runs, because a controller may have written them again.</summary>
internal sealed class DataCheckAction(TargetCluster target, RestoreSource source) : IStepAction
{
    public string Name => ObjectsSteps.Verify;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var values = await DataValues.ReadAsync(source, context.Plan.Inventory, cancellationToken);
        var findings = new List<Finding>();
        foreach (var name in values.Secrets)
        {
            if (!values.AreIn(name, await client.FindAsync(name, cancellationToken)))
            {
                findings.Add(
                    new(
                        Severity.Warning,
                        Codes.Objects.KeptDiffers,
                        SecretChoice.RowOf(name),
                        "was written again, and no longer has the values that belong to the data",
                        "`kubectl get --show-managed-fields` names the controller; suspend it, repeat this restore, and copy the values to its source"
                    )
                );
            }
        }

        var count = values.Secrets.Count() - findings.Count;
        var seen = new ObjectsObservation(
            TargetCluster.Words(client),
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            new Dictionary<string, int>(),
            0
        )
        {
            Secrets = count,
            AreKept = true,
        };
        return StepOutcome.With($"{HumanText.Count(count, "Secret")} as captured", seen, findings);
    }
}
