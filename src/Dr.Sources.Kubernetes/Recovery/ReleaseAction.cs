using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Scales up workloads and resumes cron jobs if the inventory says so, or reports how many are held. Removes the staged files.</summary>
internal sealed class ReleaseAction(TargetCluster target) : IStepAction
{
    public string Name => ObjectsSteps.Release;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // why: a run that was killed after the last line of this step has nothing left to do
        if (!File.Exists(StagedObjects.FileIn(context.Folder)))
        {
            return StepOutcome.Of("already done");
        }

        StepOutcome outcome;
        using (var staged = StagedObjects.Open(context.Folder))
        {
            outcome = await ReleaseAsync(staged, cancellationToken);
        }

        StagedObjects.Remove(context.Folder);
        return outcome;
    }

    private async Task<StepOutcome> ReleaseAsync(StagedObjects staged, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        var changes = new ObjectChanges(target.Inventory);
        var writer = new ObjectWriter(client);
        var held = 0;
        var findings = new List<Finding>();
        foreach (var one in staged.Objects.Where(item => !item.WasThere))
        {
            if (!ObjectChanges.Holds(one.Name.Type) || changes.Releasing(one.Name, staged.Read(one)) is not { } patch)
            {
                continue;
            }

            held++;
            if (target.Inventory.Release && types.For(one.Name) is { } name)
            {
                await ReleaseAsync(writer, one, name, patch, findings, cancellationToken);
            }
        }

        var text = $"{held} {(target.Inventory.Release ? "released" : "held")}";
        return target.Inventory.Release || held == 0
            ? StepOutcome.Of(text, findings)
            : StepOutcome.Of(text, Held(held));
    }

    private async Task ReleaseAsync(
        ObjectWriter writer,
        StagedObject one,
        ObjectName name,
        JsonObject patch,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await writer.MergeAsync(name, patch, cancellationToken);
        }
        catch (ClusterException e) when (Refusals.IsOfObject(e))
        {
            findings.Add(Refusals.Of(one.Name, e, target.Inventory) with { Code = Codes.Objects.NotReleased });
        }
    }

    private Finding Held(int held) =>
        new(
            Severity.Notice,
            Codes.Objects.Held,
            "objects",
            $"{held} workloads and cron jobs wait: they have no replicas, or are suspended",
            target.Inventory.Hint(
                "to release them, run again with objects.existing: update before anything else changes in the cluster, because it resets every field to the captured value; later, use kubectl scale and kubectl patch",
                "the cron jobs of a clone would repeat the work of the originals; to start one, set its spec.suspend to false"
            )
        );
}
