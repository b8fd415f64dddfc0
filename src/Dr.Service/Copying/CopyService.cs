using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Copying;

/// <summary>Copies every cluster to every copy, and keeps their alerts current.</summary>
internal sealed class CopyService(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    CopyTracker tracker,
    AlertDispatcher alerts,
    ILogger<CopyService> logger
) : BackgroundService, IJobObserver
{
    // Each upload holds its parts in memory.
    private const int UploadsAtOnce = 2;
    private static readonly TimeSpan s_alertEvery = TimeSpan.FromSeconds(5);

    private readonly List<CopyLoops> _loops =
    [
        .. from name in configuration.Copies.Select(copy => copy.Name)
        let copy = configuration.Using(name)
        let uploads = new SemaphoreSlim(UploadsAtOnce)
        from cluster in copy.Clusters
        select new CopyLoops(copy, cluster, environment, tracker, uploads, logger),
    ];

    public void Ended(JobOutcome outcome) =>
        _loops.FindAll(loops => loops.Cluster == outcome.Item.Cluster).ForEach(loops => loops.After(outcome.Item));

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _loops.Count == 0
            ? Task.CompletedTask
            : Task.WhenAll([.. _loops.Select(loops => loops.RunAsync(stoppingToken)), AlertAsync(stoppingToken)]);

    private async Task AlertAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(s_alertEvery, environment.Clock);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (var cluster in configuration.Clusters.Select(cluster => cluster.Name))
            {
                var findings = tracker.Of(cluster).SelectMany(status => status.Findings(environment.Clock.GetUtcNow()));
                alerts.Replace($"{cluster}", CopyStatus.AlertCodes, findings);
            }
        }
    }
}
