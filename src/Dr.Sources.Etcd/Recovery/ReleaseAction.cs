using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Removes what only the run needed: the opened snapshot, unfinished folders, and last the claims.</summary>
internal sealed class ReleaseAction(HostSet hosts) : IStepAction
{
    public string Name => EtcdSteps.Release;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var staged = context.Facts<StagedSnapshot>(EtcdSteps.Stage);
        if (staged.Ours)
        {
            File.Delete(staged.LocalFile);
        }

        return await HostReleaseAction.ReleaseAsync(
            context.Plan,
            context.Plan.Inventory.Hosts,
            entry => ReleaseAsync(context.Plan, entry, staged, cancellationToken)
        );
    }

    private async Task ReleaseAsync(
        RestorePlan plan,
        HostEntry entry,
        StagedSnapshot staged,
        CancellationToken cancellationToken
    )
    {
        var host = hosts[entry.Name];
        var files = new HostFiles(host);
        if (host.Machine != LocalHost.ThisMachine && staged.Copies.TryGetValue(host.Machine, out var copy))
        {
            await files.RemoveAsync(copy, cancellationToken);
        }

        foreach (var member in plan.Inventory.RequiredEtcd.Members.Where(member => member.Host == entry.Name))
        {
            var parent = Path.GetDirectoryName(member.DataDirectory)!;
            var name = Path.GetFileName(member.DataDirectory);
            var unfinished = $"{name}.restoring-{plan.Run}-";
            foreach (
                var left in (await files.ListAsync(parent, cancellationToken)).Where(left =>
                    left.StartsWith(unfinished, StringComparison.Ordinal)
                )
            )
            {
                await files.RemoveAsync($"{parent}/{left}", cancellationToken);
            }

            await RestoredData.ForgetAsync(files, member, plan.Run, cancellationToken);
        }

        if (plan.Inventory.RequiredEtcd.Runtime is { } runtime)
        {
            await files.RemoveAsync(runtime.RestorerOn(entry), cancellationToken);
        }

        await files.RemoveAsync(HostSteps.ClaimFile(entry), cancellationToken);
    }
}
