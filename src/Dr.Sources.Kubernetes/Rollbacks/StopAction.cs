using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Stops the workloads of an application, and waits until none of its pods is left.</summary>
internal sealed class StopAction(TargetCluster target) : IStepAction
{
    // In addition to the longest grace period.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    public string Name => RollbackSteps.Stop;

    public string Phase => Phases.Stop;

    public bool RerunOnResume => true;

    /// <exception cref="LeaseHeldException">Another rollback has stopped the workload, and has not ended.</exception>
    public static void RefuseOtherRun(RestorePlan plan, ObjectName name, JsonObject live)
    {
        if (
            StopMark.RunOf(name.Type, live) is { } other
            && other != $"{plan.Run}"
            && other != $"{plan.Inventory.Rollback!.Undoes}"
        )
        {
            throw new LeaseHeldException(
                $"cannot {plan.Inventory.Rollback!.Action}: the run {other} has stopped {name}, and has not ended",
                $"finish it with `dr-restore resume {other}`, or undo it with `{plan.Inventory.Rollback!.CommandFor($"--from {other}")}`; if its machine is lost, remove the annotation {StopMark.Annotation} from the workloads"
            );
        }
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        await RestartCheck.RunAsync(client, context, cancellationToken);
        if (context.HadStarted(ObjectsSteps.Load))
        {
            return context.Before!;
        }

        var changes = RollbackChanges.Of(context);

        var pods = await ReadPodsAsync(client, context, cancellationToken);
        var generations = new Dictionary<string, long>();
        foreach (var workload in changes.Stopped)
        {
            var name = workload.ToName();
            if (await client.FindAsync(name, cancellationToken) is { } live)
            {
                RefuseOtherRun(context.Plan, name, live);
                var patch = StopMark.PatchOf(name.Type, live, context.Plan.Run, changes.Deleted.Contains(workload));
                var stopped = await client.MergeAsync(
                    name,
                    ObjectWriter.Bytes(patch),
                    new() { Existing = live },
                    cancellationToken
                );
                generations[workload.Uid] = (long?)stopped.ToJson().At("metadata", "generation") ?? 0;
            }
        }

        await RemoveAction.UnlinkAsync(client, changes, cancellationToken);
        var grace = pods.Own.Max(pod => (long?)pod.Pod.Content.At("spec", "terminationGracePeriodSeconds")) ?? 0;
        await AwaitAsync(client, context, s_timeout + TimeSpan.FromSeconds(grace), cancellationToken);
        return StepOutcome.With(
            $"{HumanText.Count(changes.Stopped.Count, "workload")} and {HumanText.Count(pods.Own.Count, "pod")} stopped",
            new StoppedGenerations(generations),
            []
        );
    }

    /// <exception cref="DrException">A pod was started after the stop.</exception>
    public static async Task RequireStoppedAsync(
        ApiClient client,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        if ((await ReadPodsAsync(client, context, cancellationToken)).Own is [var (pod, _), ..])
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{pod.Key} was started while the application was stopped",
                "suspend the controller that has started it"
            );
        }
    }

    public static Task<ApplicationPods> ReadPodsAsync(
        ApiClient client,
        StepContext context,
        CancellationToken cancellationToken
    ) =>
        ApplicationPods.ReadAsync(
            client,
            context.Plan.Inventory.Rollback!,
            RollbackChanges.Of(context).PodOwners,
            cancellationToken
        );

    private static async Task AwaitAsync(
        ApiClient client,
        StepContext context,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(client.Clock, timeout, s_pause) { Progress = context.Report };

        while (
            (
                await FindBehindAsync(client, context, cancellationToken)
                ?? await EndPodsAsync(client, context, cancellationToken)
            )
                is { } open
        )
        {
            poll.Report($"waiting for {open}");
            if (!await poll.NextAsync(cancellationToken))
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"{open} has not stopped within {HumanText.Duration(timeout)}",
                    "check its node and its finalizers, and suspend the controller that starts it"
                );
            }
        }
    }

    private static async Task<string?> FindBehindAsync(
        ApiClient client,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        foreach (var name in RollbackChanges.Of(context).Stopped.Select(workload => workload.ToName()))
        {
            var live = await client.FindAsync(name, cancellationToken);
            if (live is not null && StopMark.RunOf(name.Type, live) != $"{context.Plan.Run}")
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"another client has changed {name} after it was stopped",
                    "suspend that controller; `kubectl get --show-managed-fields` names it"
                );
            }

            if (ApplicationPods.IsBehind(live))
            {
                return $"{name}";
            }
        }

        return null;
    }

    // A StatefulSet would stop its pods one by one, and none while another is not ready.
    private static async Task<string?> EndPodsAsync(
        ApiClient client,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var pods = await ReadPodsAsync(client, context, cancellationToken);
        foreach (var job in pods.Sources.Where(source => source.Name.Type == ApiTypes.Jobs))
        {
            await LiveObject.Of(job).DeleteAsync(client, ApiWrite.Plain, cancellationToken);
        }

        if (pods.Sources is [var first, ..])
        {
            return first.Key;
        }

        foreach (var (pod, _) in pods.Own)
        {
            if (!Terminations.IsTerminating(pod.Content))
            {
                await LiveObject.Of(pod).DeleteAsync(client, ApiWrite.Plain, cancellationToken);
            }
        }

        return pods.Own.FirstOrDefault()?.Pod.Key;
    }
}
