using System.Text.Json;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>The facts of <see cref="StopAction"/>.</summary>
/// <param name="Generations">By the uid of each stopped workload.</param>
internal sealed record StoppedGenerations(IReadOnlyDictionary<string, long> Generations);

/// <summary>Refuses to resume a rollback whose application was started on the exchanged files, which it may have migrated again.</summary>
internal static class RestartCheck
{
    /// <exception cref="NotResumableException">It was.</exception>
    public static async Task RunAsync(ApiClient client, StepContext context, CancellationToken cancellationToken)
    {
        if (!StoredClaims.HasExchangeBegun(context.Plan, context.Earlier) || context.HadEnded(ObjectsSteps.Load))
        {
            return;
        }

        var record = Path.Combine(context.Folder, "restarted");
        if (!File.Exists(record) && await FindStartedAsync(client, context, cancellationToken) is { } started)
        {
            await File.WriteAllTextAsync(record, started, cancellationToken);
        }

        if (File.Exists(record))
        {
            throw new NotResumableException(
                $"{await File.ReadAllTextAsync(record, cancellationToken)} was started after the files were exchanged, so they may be those of the newer version again",
                $"run `{context.Plan.Inventory.Rollback!.UndoOf(context.Plan.Run)}` to undo this run, then start a new rollback"
            );
        }
    }

    private static async Task<string?> FindStartedAsync(
        ApiClient client,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var isLoading = context.HadStarted(ObjectsSteps.Load);
        var stopped = context.Before!.Facts.Deserialize<StoppedGenerations>(DrJson.Line)!.Generations;
        foreach (var workload in RollbackChanges.Of(context).Stopped)
        {
            // The load removes the mark when it starts a workload.
            var live = await workload.FindAsync(client, cancellationToken);
            if (live is null || (isLoading && live.Annotation(StopMark.Annotation) is null))
            {
                continue;
            }

            // The run itself may change a stopped workload once. A start and a stop are two changes.
            if (
                StopMark.RunOf(workload.ToName().Type, live) is null
                || (long?)live.At("metadata", "generation") > stopped.GetValueOrDefault(workload.Uid) + 1
            )
            {
                return $"{workload}";
            }
        }

        var pods = isLoading ? [] : (await StopAction.ReadPodsAsync(client, context, cancellationToken)).Own;
        return pods.FirstOrDefault(pod => ClaimUse.NamesIn(pod.Pod.Content).Any())?.Pod.Key;
    }
}
