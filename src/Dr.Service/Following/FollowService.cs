using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Segments;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Stores;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Following;

/// <summary>Follows the sources of every cluster that has continuous protection, and keeps their alerts current.</summary>
internal sealed class FollowService(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ClusterCatalogs catalogs,
    ProtectionTracker protection,
    FollowTracker tracker,
    AlertDispatcher alerts,
    JobQueue queue,
    IJobSchedule schedule,
    ILogger<FollowService> logger
) : BackgroundService
{
    private static readonly TimeSpan s_alertEvery = TimeSpan.FromSeconds(5);

    // Only the start of a window waits for this. The follower reports its end, and a new chain.
    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ClusterName, DateTimeOffset> _polled = new();
    private readonly ConcurrentDictionary<(ClusterName, string Source), IReadOnlyList<SegmentChain>> _chains = new();

    private TimeProvider Clock => environment.Clock;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            configuration
                .Clusters.Where(cluster => cluster.Continuous is not null)
                .Select(cluster => ProtectAsync(cluster, stoppingToken))
        );

    private Task ProtectAsync(ClusterOptions cluster, CancellationToken cancellationToken)
    {
        var context = configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>());
        var sources = FollowedSource
            .Of(cluster, SourceModules.Of(environment), context)
            .ToDictionary(source => source.Name, FollowedSource? (source) => source);
        if (cluster.Continuous!.Databases)
        {
            sources[StreamIndex.Source] = null;
        }

        sources.Keys.ToList().ForEach(name => tracker.Add(new FollowStatus(cluster.Name, name, Clock.GetUtcNow())));
        return Task.WhenAll([
            .. sources.Values.Select(source =>
                Task.Run(() => FollowAsync(cluster, source, cancellationToken), cancellationToken)
            ),
            RepeatAsync(() => AlertAsync(cluster), cancellationToken),
            RepeatAsync(() => PollAsync(cluster.Name, cancellationToken), cancellationToken),
        ]);
    }

    /// <param name="source">Null for the databases on volumes, whose feed needs the store.</param>
    private async Task FollowAsync(ClusterOptions cluster, FollowedSource? source, CancellationToken cancellationToken)
    {
        var observer = new FollowObserver(
            cluster.Name,
            source?.Name ?? StreamIndex.Source,
            tracker,
            () => RequestPoint(cluster.Name),
            () => _polled.TryRemove(cluster.Name, out _),
            Clock,
            logger
        );
        while (true)
        {
            try
            {
                var keys = new ConfiguredKeys(configuration, environment.Variable);
                using var signingKey = keys.ReadSigningKey();
                var store = ConfiguredStore.Open(configuration.Store, environment);
                using var connections = store as IDisposable;
                var layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
                var signer = new SegmentSigner(
                    store,
                    layout,
                    signingKey,
                    ConfiguredKeys.ReadRecipients(cluster),
                    environment.Random,
                    () => new ScratchStream(configuration.State)
                );
                var segments = new SegmentStore(
                    new SegmentReader(store, layout, [signingKey.Public, .. keys.ReadTrusted()]),
                    signer,
                    stop => catalogs.Of(cluster.Name).ListAsync(stop),
                    new LinuxLeaseHolders()
                );
                var followed =
                    source
                    ?? DatabasesOf(cluster, ConfiguredStorage.Of(store, layout, configuration, environment), segments);
                await new SourceFollower(followed, segments, observer, Clock).RunAsync(cancellationToken);
            }
            catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
            {
                // A missing key must not end the service.
                observer.Failed(exception);
                await Task.Delay(s_retryAfter, Clock, cancellationToken);
            }
        }
    }

    private FollowedSource DatabasesOf(ClusterOptions cluster, SourceStorage storage, SegmentStore segments)
    {
        var module = SourceModules.Of(environment).ApplicationData()!;
        var context = configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>()) with
        {
            Storage = storage,
            Jobs = new(Clock.GetUtcNow(), RequestCapture),
        };
        var feed = module.DatabaseLogs.CreateFeed(
            cluster.Sources.First(source => source.Name == module.Name),
            context,
            segments.Reader,
            segments.Signer
        );
        return new(StreamIndex.Source, null, feed, cluster.Continuous!);

        bool RequestCapture(string space) =>
            schedule.PauseOf(cluster.Name) is null && queue.RunNow(cluster.Name, JobKind.Volumes, space);
    }

    private void RequestPoint(ClusterName cluster)
    {
        if (schedule.PauseOf(cluster) is null)
        {
            // After a gap in a log, the volumes need not be copied again.
            queue.RunNow(
                cluster,
                JobKind.Backup,
                JobCapabilities.HasVolumes(configuration.Cluster($"{cluster}")) ? JobItem.FollowUp : null
            );
        }
    }

    private async Task RepeatAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(s_alertEvery, Clock);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await work();
        }
    }

    private Task AlertAsync(ClusterOptions cluster)
    {
        var findings = tracker
            .Of(cluster.Name)
            .SelectMany(status => FollowFindings.Of(status, cluster.Continuous!, Clock.GetUtcNow()));
        alerts.Replace($"{cluster.Name}", [Codes.Continuous.Lag, Codes.Continuous.Gap], findings);
        return Task.CompletedTask;
    }

    private async Task PollAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        if (Clock.GetUtcNow() - _polled.GetValueOrDefault(cluster) < s_pollEvery)
        {
            return;
        }

        _polled[cluster] = Clock.GetUtcNow();
        try
        {
            var segments = catalogs.SegmentsOf(cluster);
            var points = (await catalogs.Of(cluster).ListAsync(cancellationToken)).UsableSince();
            foreach (var source in tracker.Of(cluster).Select(status => status.Source))
            {
                // An update of the listing does not show a loss inside a chain.
                var earlier = protection.FindCutOff(cluster, source) is null
                    ? _chains.GetValueOrDefault((cluster, source), [])
                    : [];
                var chains = await segments.Listing.UpdateAsync(source, earlier, cancellationToken);
                _chains[(cluster, source)] = chains;
                var windows = CoveredWindow.Of(
                    await SegmentRun.ReadAsync(segments, chains, null, cancellationToken),
                    points
                );
                tracker.Change(cluster, source, status => status with { Windows = windows });
            }
        }
        catch (DrException)
        {
            // The poll of the points reports a store that cannot be read.
        }
    }
}
