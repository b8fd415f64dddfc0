using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Restores one member's data with the stock tool into a temporary folder, and renames it last, so that no member can start from a
/// partial data directory.
/// </summary>
internal sealed class RestoreAction(HostSet hosts, StageAction stage) : IStepAction
{
    private static readonly TimeSpan s_least = TimeSpan.FromMinutes(5);
    private const long SlowestBytesPerSecond = 2_000_000;

    public string Name => EtcdSteps.Restore;

    public string Phase => Phases.Restore;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var member = context.Plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        var host = hosts[member.Host];
        var files = new HostFiles(host);
        if (await files.HoldsAsync(member.DataDirectory, cancellationToken))
        {
            // An earlier process may have died between the rename and its journal entry.
            return await RestoredData.AreInPlaceAsync(files, member, context.Plan.Run, cancellationToken)
                ? StepOutcome.Of($"{member.DataDirectory} was already restored")
                : throw new DrException(
                    ErrorCode.Failed,
                    $"{member.DataDirectory} on {member.Host} holds data already",
                    $"move it away: mv {member.DataDirectory} {member.DataDirectory}.old"
                );
        }

        // Each attempt has its own folder, because the tool started by a killed process may still be writing.
        var unfinished = $"{member.DataDirectory}.restoring-{context.Plan.Run}-{context.Attempt}";
        await files.RemoveAsync(unfinished, cancellationToken);
        await files.MakeParentAsync(Path.GetDirectoryName(unfinished)!, cancellationToken);
        await RestoreAsync(context, member, host, unfinished, cancellationToken);
        await RestoredData.MarkAsync(files, unfinished, context.Plan.Run, cancellationToken);
        await files.RenameAsync(unfinished, member.DataDirectory, cancellationToken);
        return StepOutcome.Of(member.DataDirectory);
    }

    private async Task RestoreAsync(
        StepContext context,
        EtcdMemberEntry member,
        IHost host,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var staged = context.Facts<StagedSnapshot>(EtcdSteps.Stage);
        var command = new HostCommand([
            "/usr/bin/env",
            "ETCDCTL_API=3",
            context.Plan.RequiredEtcd.Tools[member.Host].Restorer,
            "snapshot",
            "restore",
            staged.Copies[host.Machine],
            .. Arguments(context.Plan.RequiredEtcd, member, folder),
        ])
        {
            Timeout = s_least + TimeSpan.FromSeconds(staged.Size / SlowestBytesPerSecond),
        };
        var result = await host.RunAsync(command, cancellationToken);
        if (!result.Succeeded)
        {
            throw new HostException(
                $"cannot restore {member.Name} on {member.Host}: {result.LastLine}",
                "check the tool's error and the disk of that host"
            );
        }
    }

    private IEnumerable<string> Arguments(EtcdRestorePlan plan, EtcdMemberEntry member, string folder) =>
        [
            $"--data-dir={folder}",
            $"--name={member.Name}",
            $"--initial-cluster={plan.InitialCluster}",
            $"--initial-cluster-token={plan.Token}",
            $"--initial-advertise-peer-urls={EtcdPlanner.Text(member.PeerUrl)}",
            .. plan.BumpRevision > 0
                ? [$"--bump-revision={plan.BumpRevision}", "--mark-compacted"]
                : Array.Empty<string>(),
            // The file is hashed once instead of once per member (two thirds of the tool's run time), and HashKV later verifies each member
            // against it. A database copied from a member's disk has no digest to check.
            .. stage.HasCheckedBytes || SnapshotTrailer.IsMissing(plan.Source.SnapshotSize)
                ? ["--skip-hash-check"]
                : Array.Empty<string>(),
        ];
}
