using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Lists the application again, and reports each object that the restored state lacks.</summary>
internal sealed class LeftoversAction(TargetCluster target, RestoreSource source) : IStepAction
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    public string Name => RollbackSteps.Leftovers;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var known = context.Plan.Items.Select(item => item.Name).ToHashSet();
        var left = await new Poll(client.Clock, s_timeout).UntilAsync(
            ListAsync,
            found => !found.Exists(IsEnding),
            cancellationToken
        );
        return StepOutcome.Of($"{left.Count} left", FindingList.Shorten(left.Select(Left)));

        async Task<List<ServedObject>> ListAsync()
        {
            var types = await TargetCluster.DiscoverAsync(client, cancellationToken);
            var states = await ApplicationStates.ReadAsync(
                client,
                types,
                context.Plan.Inventory,
                source,
                cancellationToken
            );
            return
            [
                .. states.Later.Where(item =>
                    !known.Contains(item.Key) && !known.Contains(ClaimOf(item)) && !RemovalRules.IsRecord(item.Name)
                ),
            ];
        }
    }

    private static string ClaimOf(ServedObject volume) =>
        $"{ApiTypes.Claims.Name} {volume.Content.TextAt("spec", "claimRef", "namespace")}/{volume.Content.TextAt("spec", "claimRef", "name")}";

    private static bool IsEnding(ServedObject item) =>
        Terminations.IsTerminating(item.Content) || item.Content.TextAt("status", "phase") == "Released";

    private static Finding Left(ServedObject item) =>
        new(
            Severity.Warning,
            Codes.Objects.KeptDiffers,
            item.Key,
            $"the restored state lacks it, but it {(IsEnding(item) ? "is still being deleted" : "exists")}",
            item.Name.Type == ApiTypes.Claims
                ? "its present files may not be stored; check them, and the pods that hold it, before you delete it"
                : $"find out what has created it or holds it, then run {RemovalRules.DeleteCommand(item.Name)}"
        );
}
