using System.Threading.Channels;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Watching;

/// <summary>Polls each cluster's protection status at startup, after each of its jobs, and every few minutes.</summary>
internal sealed class ProtectionWatch(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ProtectionTracker tracker
) : BackgroundService, IJobObserver
{
    // Often enough to notice points from other instances, and objectives that are measured in hours.
    private static readonly TimeSpan s_every = TimeSpan.FromMinutes(5);
    private readonly Channel<ClusterName> _ended = Channel.CreateUnbounded<ClusterName>();

    public void Ended(JobOutcome outcome)
    {
        // A capture changes no point, and a cluster has many.
        if (outcome.Item.Kind != JobKind.Volumes)
        {
            _ended.Writer.TryWrite(outcome.Item.Cluster);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(RefreshAllAsync(stoppingToken), RefreshEndedAsync(stoppingToken));

    private async Task RefreshAllAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(s_every, environment.Clock);
        do
        {
            foreach (var cluster in configuration.Clusters)
            {
                await tracker.RefreshAsync(cluster, cancellationToken);
            }
        } while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    private async Task RefreshEndedAsync(CancellationToken cancellationToken)
    {
        await foreach (var name in _ended.Reader.ReadAllAsync(cancellationToken))
        {
            await tracker.RefreshAsync(configuration.Cluster(name.ToString()), cancellationToken);
        }
    }
}
