using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Finds the volumes that are mounted before the restored cluster starts pods. Their storage has survived.</summary>
internal sealed class MountsAction(HostSet hosts) : IStepAction
{
    public string Name => RebuildSteps.Mounts;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var mounts = await ReadAsync(context.Plan, cancellationToken);
        return StepOutcome.With($"{HumanText.Count(mounts.Hosts.Count, "volume")} mounted", mounts, []);
    }

    public async Task<SurvivingMounts> ReadAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var mounted = await Task.WhenAll(plan.Inventory.Hosts.Select(host => ReadAsync(host, cancellationToken)));
        return new(mounted.SelectMany(volumes => volumes).DistinctBy(volume => volume.Name).ToDictionary());
    }

    private async Task<IEnumerable<(string Name, string Host)>> ReadAsync(
        HostEntry host,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await KubeletMounts.ReadAsync(hosts[host.Name], null, cancellationToken)).Volumes.Select(volume =>
                (volume, host.Name)
            );
        }
        catch (HostException exception) when (host.IsSpare && exception.IsUnreachable)
        {
            return [];
        }
    }
}

/// <param name="Hosts">By volume: a host that has it mounted.</param>
internal sealed record SurvivingMounts(IReadOnlyDictionary<string, string> Hosts);
