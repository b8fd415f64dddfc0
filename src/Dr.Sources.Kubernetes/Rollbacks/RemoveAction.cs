using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Deletes the objects that the restored state lacks, and those that must be created again. The application is stopped.</summary>
internal sealed class RemoveAction(TargetCluster target, ReplacedObjects replaced) : IStepAction
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public string Name => RollbackSteps.Remove;

    /// <summary>Keeps the garbage collector from deleting objects, above all claims, with their owners.</summary>
    public static async Task UnlinkAsync(ApiClient client, RollbackChanges changes, CancellationToken cancellationToken)
    {
        var uids = changes.Deleted.Select(item => item.Uid).ToHashSet();
        foreach (var dependent in changes.Dependents)
        {
            var owners = (await dependent.FindAsync(client, cancellationToken)).ListAt("metadata", "ownerReferences");
            var staying = owners.Where(owner => !uids.Contains(owner.TextAt("uid")!)).ToList();
            if (staying.Count < owners.Count)
            {
                await client.PatchAsync(
                    dependent.ToName(),
                    new { Metadata = new { OwnerReferences = staying } },
                    cancellationToken
                );
            }
        }
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var changes = RollbackChanges.Of(context);
        using var client = await target.ConnectAsync(cancellationToken);
        await StopAction.RequireStoppedAsync(client, context, cancellationToken);

        await UnlinkAsync(client, changes, cancellationToken);
        var deleted = 0;
        foreach (
            var item in changes
                .Deleted.OrderByDescending(item => RestoreStages.Of(item.ToName().Type))
                .ThenBy(item => item.Namespace is null)
        )
        {
            if (
                await item.FindAsync(client, cancellationToken) is { } live
                && await MayDeleteAsync(client, context, item.ToName(), live, cancellationToken)
            )
            {
                await replaced.KeepAsync(item.ToName(), live);
                await item.DeleteAsync(client, new() { Existing = live }, cancellationToken);
                deleted++;
            }
        }

        await AwaitAsync(client, changes, cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        staged.Correct(
            context.Folder,
            changes.Stopped.Select(item => $"{item}"),
            changes.Recreated.Select(item => $"{item}")
        );
        await PrepareRolloutsAsync(client, staged, context.Plan.Run, cancellationToken);
        target.ForgetTypes();
        var gone = await ListGoneAsync(client, changes, cancellationToken);
        return StepOutcome.With($"{HumanText.Count(deleted, "object")} deleted", new RemovedObjects(gone), []);
    }

    // An earlier attempt may have deleted some of them.
    private static async Task<List<string>> ListGoneAsync(
        ApiClient client,
        RollbackChanges changes,
        CancellationToken cancellationToken
    )
    {
        var gone = new List<string>();
        foreach (var item in changes.Removed)
        {
            if (await item.FindAsync(client, cancellationToken) is null)
            {
                gone.Add(item.ToName().ToPath());
            }
        }

        return [.. gone.Order(StringComparer.Ordinal)];
    }

    private static async Task<bool> MayDeleteAsync(
        ApiClient client,
        StepContext context,
        ObjectName name,
        JsonObject live,
        CancellationToken cancellationToken
    )
    {
        if (name.Type == ApiTypes.Claims && live.TextAt("spec", "volumeName") is { } volume)
        {
            var path = $"{name.Namespace}/{name.Name}";
            return context.Plan.LaterClaims!.Any(later => later.Name == path && later.IsStored)
                && context.Facts<StoredClaims>(StoredClaims.Step).Volumes.GetValueOrDefault(path) == volume;
        }

        if (name.Type != ApiTypes.Volumes || live.At("spec", "claimRef") is not { } reference)
        {
            return true;
        }

        // With another policy, the cluster deletes the volume itself.
        var claim = await client.FindAsync(
            new(ApiTypes.Claims, reference.TextAt("namespace"), reference.TextAt("name")!),
            cancellationToken
        );
        return Terminations.PolicyOf(live) == Terminations.Retain
            && (claim is null || Terminations.IsTerminating(claim));
    }

    // A Service keeps its addresses until it is gone.
    private static async Task AwaitAsync(ApiClient client, RollbackChanges changes, CancellationToken cancellationToken)
    {
        var poll = new Poll(client.Clock, s_timeout, s_pause);
        foreach (
            var item in changes.Recreated.Concat(changes.Removed.Where(item => item.ToName().Type == ApiTypes.Services))
        )
        {
            var left = await poll.UntilAsync(
                () => item.FindAsync(client, cancellationToken),
                found => found is null,
                cancellationToken
            );
            await Terminations.RefuseAsync(client, item.ToName(), left, cancellationToken);
        }
    }

    // A paused Deployment, and a StatefulSet below its partition, start pods of their last complete rollout, which has the newer code.
    private async Task PrepareRolloutsAsync(
        ApiClient client,
        StagedObjects staged,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        foreach (var workload in staged.Objects.Where(item => item.WasThere && Workload.Types.Contains(item.Name.Type)))
        {
            var content = staged.Read(workload);
            var isPaused = content.IsTrueAt("spec", "paused");
            if (isPaused || (long?)content.At("spec", "updateStrategy", "rollingUpdate", "partition") > 0)
            {
                content.RemoveWithin("spec", "paused");
                StopMark.Merge(content, StopMark.PatchOf(workload.Name.Type, content, run, isDeletedNext: false));
                await new ObjectWriter(client) { Replaced = replaced }.ReplaceAsync(
                    workload.Name,
                    content,
                    cancellationToken
                );
                await new Poll(client.Clock, s_timeout, s_pause).UntilAsync(
                    () => client.FindAsync(workload.Name, cancellationToken),
                    live => !ApplicationPods.IsBehind(live),
                    cancellationToken
                );
            }
        }
    }
}
