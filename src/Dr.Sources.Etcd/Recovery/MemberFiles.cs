using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Gives a member's files the place, owner and mode that its service needs.</summary>
internal static class MemberFiles
{
    private static readonly string s_script = EmbeddedScript.Read(typeof(MemberFiles), "prepare-member-files.sh");

    /// <param name="user">The service's account; null for root.</param>
    public static async Task PrepareAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        IHost host,
        string? user,
        CancellationToken cancellationToken
    )
    {
        // An earlier process of this run has started it.
        if (
            await host.Services.StateAsync(EtcdServiceDefinition.Named(plan.Inventory, member), cancellationToken)
            == ServiceState.Running
        )
        {
            return;
        }

        // The machine may have rebooted since the preflight.
        if (await UnmountedDisk.FindAsync(host, member, plan.Inventory, cancellationToken) is { } disk)
        {
            throw new DrException(ErrorCode.Failed, $"will not start {member.Name}: {disk.Message}", disk.Hint);
        }

        await host.RequireAsync(
            $"prepare the files of {member.Name}",
            HostCommand.Syncing(
                s_script,
                member.DataDirectory,
                member.WalDirectory ?? "",
                user ?? "",
                EtcdMemberEntry.KeptSuffix(plan.Run),
                plan.Inventory.Host(member.Host).Directory,
                plan.Member is null ? "" : "joins"
            ),
            cancellationToken
        );
    }
}
