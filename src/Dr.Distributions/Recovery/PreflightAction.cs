using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Refuses machines that cannot become nodes, and a cluster whose old servers still answer.</summary>
internal sealed class PreflightAction(RebuildSession session, RestoreSource.FromPoint source, RestoreSetup setup)
    : IStepAction
{
    private static readonly TimeSpan s_oldServerTimeout = TimeSpan.FromSeconds(8);

    public string Name => DistributionSteps.Preflight;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        await HostClaim.RefuseOthersAsync(session.Hosts, context.Plan, cancellationToken);
        var (report, machines) = await RunAsync(cancellationToken);
        report.RefuseCritical();
        return StepOutcome.With(
            $"the machines can run {session.Cluster.Name} {session.Cluster.Version}",
            machines,
            report.Findings
        );
    }

    public async Task<(PreflightReport Report, SurveyedMachines Machines)> RunAsync(CancellationToken cancellationToken)
    {
        var measured = await setup.HostMeasurer!.MeasureAsync(session.Inventory, source, null, cancellationToken);
        var hosts = await Task.WhenAll(session.Nodes.Select(host => CheckAsync(host, cancellationToken)));
        // The real servers keep running during a rehearsal.
        var old = await Task.WhenAll(
            session
                .Cluster.Nodes.Where(node =>
                    node is { IsControlPlane: true, Address: not null } && !setup.Kind.IsIsolated
                )
                .ExceptBy(session.Nodes.Select(host => host.Address), node => node.Address)
                .Select(node => FindOldServerAsync(node, cancellationToken))
        );
        List<Finding> findings =
        [
            .. measured.Findings,
            .. hosts.SelectMany(host => host.Findings),
            .. old.OfType<Finding>(),
        ];
        return (
            new PreflightReport(Acceptance.Apply(findings, setup.Accepted)) { Machines = measured },
            new([.. hosts.Select(host => host.Survivor).OfType<string>()])
        );
    }

    private async Task<(List<Finding> Findings, string? Survivor)> CheckAsync(
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var host = session.Hosts[entry.Name];
        var node = session.SetupOf(entry);
        var rules = new MachineRules(session.Cluster, session.Material.Keys.Authority, setup.Kind);
        try
        {
            var survey = await MachineSurvey.TakeAsync(host, session.Distribution, node, cancellationToken);
            var disk = await CheckDiskAsync(host, entry, node.Settings.DataDirectory, cancellationToken);
            return (
                [.. rules.Check(entry.Name, node, survey), .. disk],
                rules.IsSurvivor(node, survey) ? entry.Name : null
            );
        }
        catch (HostException exception)
        {
            return ([Finding.Of(Severity.Critical, Codes.Host.Unmeasured, entry.Name, exception)], null);
        }
    }

    private async Task<IEnumerable<Finding>> CheckDiskAsync(
        IHost host,
        HostEntry entry,
        string directory,
        CancellationToken cancellationToken
    )
    {
        var needed =
            entry.Name == session.FirstServer.Name || entry.Roles.Contains(RoleNames.Etcd)
                ? 3 * EtcdSourceFacts.Of(source.Point.Manifest).LargestSize
                : 0;
        var free = (await new HostProbe(host).InspectAsync(directory, cancellationToken)).FreeBytes;
        var full = new Finding(
            Severity.Critical,
            Codes.Host.DiskFull,
            entry.Name,
            $"{directory} on {entry.Name} has {HumanText.Capacity(free)} free; {HumanText.Capacity(needed)} are needed (3 × the datastore)",
            "free space there"
        );
        return new[]
        {
            free < needed ? full : null,
            await InactiveMount.CheckAsync(host, $"{directory}/server/db/etcd", cancellationToken),
        }.OfType<Finding>();
    }

    // Only a server of this cluster has a certificate of its authority, so an address that was reused does not count.
    private async Task<Finding?> FindOldServerAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_oldServerTimeout, session.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var port = session.SetupOf(session.FirstServer).Settings.ApiPort;
            using var api = await session.Material.Keys.ConnectAsync(node.Address!, port, session.Clock, either.Token);
            return new Finding(
                Severity.Critical,
                Codes.Distribution.NodeInUse,
                node.Name,
                $"the old server {node.Name} ({node.Address}) still answers, and its data may be newer than the point",
                $"{session.Advice.Retire}; to leave it running, add --rehearsal"
            );
        }
        catch (Exception exception)
            when (exception is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
