using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Measures all hosts in parallel and reports problems. Leaves nothing on them.</summary>
/// <param name="origin">Provides what is known about the keys that hosts receive; null if nothing is.</param>
internal sealed class EtcdPreflight(HostSet hosts, RestoreSetup setup, RestoreSource? origin)
{
    /// <param name="source">What is to be restored; null to check only the hosts.</param>
    /// <param name="runFolder">Where this machine will keep the opened snapshot.</param>
    public async Task<PreflightReport> RunAsync(
        Inventory inventory,
        EtcdSourceFacts? source,
        string runFolder,
        CancellationToken cancellationToken
    )
    {
        var members = inventory.RequiredEtcd.Members;
        var machines = await setup.HostMeasurer!.MeasureAsync(inventory, origin, source, cancellationToken);
        var surveys = await Task.WhenAll(
            members.Select(member =>
                HostSurvey.TakeAsync(
                    hosts[member.Host],
                    member,
                    inventory,
                    machines.Facts.GetValueOrDefault(member.Host),
                    cancellationToken
                )
            )
        );
        var findings = machines
            .Findings.Concat(surveys.SelectMany(survey => survey.Failures))
            .Concat(PreflightRules.Evaluate(inventory, source, surveys, setup.Kind));
        if (source is not null)
        {
            findings = findings
                .Concat(CheckRunFolderSpace(runFolder, source))
                // The real members keep running during a rehearsal.
                .Concat(
                    setup.Kind.IsIsolated ? [] : await OldMembersAsync(inventory, source, surveys, cancellationToken)
                );
        }

        return new PreflightReport(Acceptance.Apply([.. findings], setup.Accepted))
        {
            Hosts = [.. surveys.Select(survey => Measured(survey, machines))],
            Machines = machines,
        };
    }

    private Task<IReadOnlyList<Finding>> OldMembersAsync(
        Inventory inventory,
        EtcdSourceFacts source,
        IReadOnlyList<HostSurvey> surveys,
        CancellationToken cancellationToken
    )
    {
        // The fence is about to stop these, and checks all members again afterwards.
        var toBeStopped = surveys
            .Where(survey => setup.Kind.StopsOldCluster && survey.Service != ServiceState.Stopped)
            .Select(survey => survey.Member.ClientUrl);
        return new OldMembers(inventory.RequiredEtcd, source, setup.Clock).FindAsync(
            [.. toBeStopped],
            [],
            cancellationToken
        );
    }

    private static IEnumerable<Finding> CheckRunFolderSpace(string folder, EtcdSourceFacts source)
    {
        var existing = Path.GetFullPath(folder);
        while (!Directory.Exists(existing))
        {
            existing = Path.GetDirectoryName(existing)!;
        }

        var free = new DriveInfo(existing).AvailableFreeSpace;
        if (free < source.SnapshotSize)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Run.NoRoom,
                existing,
                $"the opened snapshot of {source.SnapshotSize} bytes does not fit into {existing}: {free} bytes are free",
                "free up space there, or set `state` in dr.yaml to a folder with more space"
            );
        }
    }

    private static MeasuredHost Measured(HostSurvey survey, MachinesReport machines) =>
        new(
            survey.Member.Host,
            survey.Tools?.Version,
            survey.Tools?.CanBump,
            survey.Facts?.Cores,
            survey.Facts?.MemoryBytes,
            survey.Facts?.FreeBytes,
            machines.Hosts.FirstOrDefault(host => host.Host == survey.Member.Host)?.SyncP99
        );
}
