using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Machines.Grading;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Preflight;

/// <summary>Measures all hosts and the links between them in parallel, and grades the results. Leaves nothing on the hosts.</summary>
/// <param name="keys">What is known about the keys that hosts receive; null if nothing is.</param>
internal sealed class MachinesPreflight(HostSet hosts, RestoreSetup setup, KeyFacts? keys)
{
    /// <param name="source">What is to be restored; null if unknown.</param>
    /// <param name="cancellationToken">The hosts are cleaned up even on cancellation.</param>
    public async Task<MachinesReport> RunAsync(
        Inventory inventory,
        EtcdSourceFacts? source,
        CancellationToken cancellationToken
    )
    {
        var startedAt = setup.Clock.GetTimestamp();
        var profile = inventory.Hardware ?? ProfileFile.DefaultFor(inventory.Hosts);
        var machines = inventory.Hosts.Select(entry => Machine(inventory, entry)).ToList();
        IReadOnlyList<LinkMeasurement> links = [];
        try
        {
            await Task.WhenAll(machines.Select(machine => machine.InspectAsync(setup.Clock, cancellationToken)));
            links = await LinksAsync(inventory, machines, cancellationToken);
            await MeasureDisksAsync(machines, cancellationToken);
        }
        finally
        {
            await Task.WhenAll(machines.Select(machine => machine.CleanAsync()));
        }

        return Graded(inventory, profile, source, machines, links) with
        {
            Seconds = Math.Round(setup.Clock.GetElapsedTime(startedAt).TotalSeconds, 1),
        };
    }

    private Machine Machine(Inventory inventory, HostEntry entry)
    {
        var machine = hosts[entry.Name].Machine;
        var isOwn =
            inventory.Hosts.Count > 1 && inventory.Hosts.Count(host => hosts[host.Name].Machine == machine) == 1;
        return new Machine(hosts[entry.Name], entry, inventory, isOwn);
    }

    private async Task<IReadOnlyList<LinkMeasurement>> LinksAsync(
        Inventory inventory,
        IReadOnlyList<Machine> machines,
        CancellationToken cancellationToken
    )
    {
        var apart = machines.Where(machine => machine is { IsOwn: true, Facts: not null }).ToList();
        return apart.Count < 2
            ? []
            : await new LinkMeasuring(inventory, $"{RunId.New(setup.Clock, setup.Random)}").MeasureAsync(
                apart,
                cancellationToken
            );
    }

    // Each disk is measured once, because hosts that share one would skew each other's results.
    private async Task MeasureDisksAsync(IReadOnlyList<Machine> machines, CancellationToken cancellationToken)
    {
        var disks = machines
            .Where(machine => machine.Facts is not null)
            .GroupBy(machine => (machine.Host.Machine, machine.Facts!.FileSystem))
            .Select(disk => disk.ToList())
            .ToList();
        await Task.WhenAll(
            disks.Select(disk =>
                disk[0]
                    .MeasureDiskAsync(disk[0].IsOwn ? DiskMeasurement.Thorough : setup.SandboxDisk, cancellationToken)
            )
        );
        foreach (var disk in disks)
        {
            disk.ForEach(machine => machine.ShareDisk(disk[0].Measurement));
        }
    }

    private MachinesReport Graded(
        Inventory inventory,
        HardwareProfile profile,
        EtcdSourceFacts? source,
        IReadOnlyList<Machine> machines,
        IReadOnlyList<LinkMeasurement> links
    )
    {
        var seen = machines.Where(machine => machine.Facts is not null).ToList();
        HostMeasurement[] measured = [.. seen.Select(machine => machine.Measurement)];
        Graded[] graded =
        [
            .. HostGrading.Evaluate(measured, profile),
            .. LinkGrading.RoundTrips(links, measured, profile),
        ];
        Finding[] findings =
        [
            .. machines.SelectMany(machine => machine.Failures),
            .. Elsewhere(inventory, machines),
            .. graded.Select(result => result.Finding).OfType<Finding>(),
            .. LinkGrading.Ports(links),
            .. seen.Where(machine => machine.IsOwn).SelectMany(machine => LinkMeasuring.Taken(machine, inventory)),
            .. measured.SelectMany(host =>
                SoftwareGrading.Evaluate(
                    host,
                    setup.Clock.GetUtcNow(),
                    path => inventory.Keys?.Brings(inventory.Host(host.Host), path, keys) == true,
                    ServicesSteps.On(inventory.Host(host.Host), inventory.Services?.Groups ?? []).StartsDocker
                )
            ),
            .. VersionGrading.Evaluate(inventory.Versions, measured, source),
            .. ZoneGrading.Evaluate(inventory),
            .. source is null ? [] : SourceGrading.Evaluate(inventory, measured, source),
        ];
        return new MachinesReport(
            profile.Name,
            measured,
            links,
            [.. graded.Select(result => result.Grade)],
            WithoutEchoes(findings)
        )
        {
            Facts = seen.ToDictionary(machine => machine.Entry.Name, machine => machine.Facts!),
        };
    }

    private static IEnumerable<Finding> Elsewhere(Inventory inventory, IReadOnlyList<Machine> machines) =>
        machines
            .Select(machine => HostIdentity.Evaluate(inventory, machine.Entry, machine.Facts?.Addresses ?? []))
            .OfType<Finding>();

    // If an address leads to the wrong machine, the network findings for that host are misleading.
    private static IReadOnlyList<Finding> WithoutEchoes(IReadOnlyList<Finding> findings)
    {
        var elsewhere = findings
            .Where(finding => finding.Code == Codes.Host.Elsewhere)
            .Select(finding => finding.Subject)
            .ToHashSet();
        return
        [
            .. findings.Where(finding =>
                !elsewhere.Contains(finding.Subject) || !finding.Code.StartsWith("network.", StringComparison.Ordinal)
            ),
        ];
    }
}
