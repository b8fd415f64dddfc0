using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Distinguishes the data that a run restored from other data in the same place. Restored data has a marker file, which etcd ignores,
/// until the hosts are released.
/// </summary>
public static class RestoredData
{
    /// <param name="folder">A complete data directory that has not been moved into place yet.</param>
    public static Task MarkAsync(HostFiles files, string folder, RunId run, CancellationToken cancellationToken) =>
        files.TryCreateAsync(MarkIn(folder, run), "", cancellationToken);

    /// <summary>Whether the member's data directory is the one that this run has made.</summary>
    public static async Task<bool> AreInPlaceAsync(
        HostFiles files,
        EtcdMemberEntry member,
        RunId run,
        CancellationToken cancellationToken
    ) => await files.FindAsync(MarkIn(member.DataDirectory, run), cancellationToken) is not null;

    /// <summary>Checks that every member still has the data that this run left. If not, nothing may be stopped or started.</summary>
    /// <exception cref="DrException">A member's data is missing or was replaced: the run was undone by hand.</exception>
    public static Task RequireAsync(HostSet hosts, StepContext context, CancellationToken cancellationToken) =>
        Task.WhenAll(
            context
                .Plan.Steps.Where(step => step.Action == EtcdSteps.Restore)
                .Select(step => RequireAsync(hosts[step.Host!], context, context.HadEnded(step.Id), cancellationToken))
        );

    private static async Task RequireAsync(
        IHost host,
        StepContext context,
        bool wasRestored,
        CancellationToken cancellationToken
    )
    {
        var files = new HostFiles(host);
        var run = context.Plan.Run;
        var inventory = context.Plan.Inventory;
        var member = inventory.RequiredEtcd.MemberOn(host.Name);
        // Until its data is restored, a member has none, because the old data was moved aside.
        if (
            !(wasRestored || await KeptData.AreBackAsync(files, member, context, cancellationToken))
            || await AreInPlaceAsync(files, member, run, cancellationToken)
        )
        {
            return;
        }

        var place = $"{member.DataDirectory} on {member.Host}";
        var giveUp = $"abandon this run: remove {HostSteps.ClaimFile(inventory.Host(member.Host))} on every host";
        // The run appends the resume command to each hint, so the option that needs a resume comes last.
        if (!await files.HoldsAsync(member.DataDirectory, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{place}, which this run had restored, is gone: {member.Name} would start with no data",
                $"{giveUp}; then, if the other members are serving, run `dr-restore replace {member.Name} --inventory FILE`, "
                    + "otherwise start a new run; if its disk is just not mounted, mount it"
            );
        }

        // Releasing the hosts removes the marker.
        if (!context.HadStarted(EtcdSteps.Release))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{place} holds data that this run did not restore: the run was undone by hand, or started by an earlier release; nothing was stopped",
                $"leave this data in place, because a cluster may be using it, and {giveUp}; to restore anyway, start a new run; "
                    + "if the data was put there by mistake, put everything back as the run left it"
            );
        }
    }

    /// <summary>Removes the marker.</summary>
    public static Task ForgetAsync(
        HostFiles files,
        EtcdMemberEntry member,
        RunId run,
        CancellationToken cancellationToken
    ) => files.RemoveAsync(MarkIn(member.DataDirectory, run), cancellationToken);

    private static string MarkIn(string folder, RunId run) => $"{folder}/{EtcdSteps.MarkOf(run)}";
}
