using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Moves a stopped member's data aside by renaming it. Copies and deletes nothing, and leaves data restored by this run in place.</summary>
internal static class KeptData
{
    /// <returns>A finding with the new location, even if an earlier attempt moved the data; null if there was no data.</returns>
    /// <exception cref="HostException">The directory cannot be renamed.</exception>
    public static async Task<Finding?> MoveAsync(
        IHost host,
        EtcdMemberEntry member,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        var files = new HostFiles(host);
        var isRestored = await RestoredData.AreInPlaceAsync(files, member, run, cancellationToken);
        var kept = new List<string>();
        // A log inside the data directory moves with it.
        foreach (var directory in new[] { member.DataDirectory, member.WalDirectory }.OfType<string>())
        {
            var beside = directory + EtcdMemberEntry.KeptSuffix(run);
            var wasMoved = await files.HoldsAsync(beside, cancellationToken);
            var holdsData = !isRestored && await files.HoldsAsync(directory, cancellationToken);
            if (wasMoved && holdsData)
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"the data of {member.Name} on {member.Host} was moved to {beside}, but {directory} holds data again",
                    "find out what started etcd there, stop it, and move one of the two away"
                );
            }

            if (holdsData)
            {
                await files.RenameAsync(directory, beside, cancellationToken);
            }

            if (wasMoved || holdsData)
            {
                kept.Add($"the old content of {directory} is kept as {beside}");
            }
        }

        return kept.Count == 0
            ? null
            : new Finding(
                Severity.Notice,
                Codes.Etcd.DataKept,
                member.Host,
                string.Join(", and ", kept),
                "remove it when you no longer need the old data"
            );
    }

    /// <summary>Whether data that this run moved aside has been moved back.</summary>
    public static async Task<bool> AreBackAsync(
        HostFiles files,
        EtcdMemberEntry member,
        StepContext context,
        CancellationToken cancellationToken
    ) =>
        context
            .Earlier.Where(entry => entry.Step == EtcdSteps.Fence)
            .SelectMany(entry => entry.Outcome?.Findings ?? [])
            .Any(finding => finding.Code == Codes.Etcd.DataKept && finding.Subject == member.Host)
        && !await files.HoldsAsync(member.KeptBeside(context.Plan.Run), cancellationToken)
        && await files.HoldsAsync(member.DataDirectory, cancellationToken);
}
