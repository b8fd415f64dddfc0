using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Removes the staged files and the helper pods that an undone rollback has left.</summary>
internal sealed class DiscardAction(VolumeTools tools, RestoreSetup setup, TargetApi api) : IStepAction
{
    public string Name => StoringSteps.Discard;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (_, undone) = RunFolder.Find(setup.RunsFolder, context.Plan.Inventory.Rollback!.Undoes!.Value);
        using var client = await api.ConnectAsync(cancellationToken);
        var cluster = await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
        var nodes = new TargetNodes(tools, context.Plan.Inventory, cluster, cancellationToken);
        var outcome = StepOutcome.Of("removed");
        try
        {
            await RemoveFilesAsync(undone, nodes, cancellationToken);
        }
        catch (HostException exception)
        {
            // That node may be why the run has failed, and the application can start without this.
            outcome = StepOutcome.Of($"directories .dr-restore-{undone.Run}* may be left: {exception.Message}");
        }

        foreach (var fill in undone.Volumes?.Fills ?? [])
        {
            await new ClaimFill(client, context with { Plan = undone }, fill).CleanUpAsync();
        }

        var pods = cluster
            .Pods.Where(pod => ClaimMounts.IsHelperOf(undone.Run, pod))
            .Select(pod => new HelperPod(client, ClaimMounts.NameOf(undone.Run, pod.Claims[0])));
        await Task.WhenAll(pods.Select(pod => pod.RemoveAsync(cancellationToken)));
        return outcome;
    }

    private async Task RemoveFilesAsync(RestorePlan undone, TargetNodes nodes, CancellationToken cancellationToken)
    {
        var hosts = HostSet.Of(undone.Inventory, setup.Clock);
        foreach (var target in undone.Volumes?.Targets ?? [])
        {
            await new NodeVolume(undone.Run, target, "").DiscardAsync(hosts[target.Host], cancellationToken);
        }

        foreach (var fill in undone.Volumes?.Fills ?? [])
        {
            if (await nodes.FindMountAsync(fill.Claim) is var (host, path))
            {
                var target = new VolumeTarget(fill.Snapshot, fill.Snapshot.Volume, path, host.Name, host.Name);
                await new NodeVolume(undone.Run, target, "", isKubeletMount: true).DiscardAsync(
                    host,
                    cancellationToken
                );
            }
        }
    }
}
