using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Bench.Comparisons;

namespace Dr.Bench.Service;

/// <summary>The results for one service with many clusters.</summary>
/// <param name="Clusters">How many it protects.</param>
/// <param name="Points">Number of points in the store at startup.</param>
/// <param name="FirstPage">Seconds from its start until it showed its first page.</param>
/// <param name="Stages">The phases, in order.</param>
/// <param name="Proofs">Proofs of a sample of the clusters.</param>
internal sealed record FleetRun(
    int Clusters,
    int Points,
    double FirstPage,
    IReadOnlyList<FleetStage> Stages,
    FleetProofs Proofs
);

/// <summary>The duration of a phase, the service's memory after it, and its peak memory since startup.</summary>
internal sealed record FleetStage(string Done, double Seconds, double ResidentMiB, double PeakMiB);

/// <summary>The proofs that fit in the time limit, and the extrapolation to a whole night.</summary>
/// <param name="AtOnce">Number of concurrent proofs (the default).</param>
/// <param name="Seconds">The duration of each proof.</param>
/// <param name="NightHours">Extrapolated, not measured: the backups of all clusters, then a proof of each.</param>
internal sealed record FleetProofs(int AtOnce, IReadOnlyList<double> Seconds, double NightHours);

/// <summary>One service for many clusters with years of backups: it starts, serves pages, and runs one night's jobs.</summary>
internal sealed class FleetNight(BenchSettings settings, BenchEnvironment environment, string token, TimeProvider clock)
{
    private static readonly int s_proofsAtOnce = new ServiceOptions().ProofsAtOnce;

    public async Task<FleetRun> RunAsync(CancellationToken cancellationToken)
    {
        var clusters = environment.Clusters;
        await new PastNights(settings, environment, clock).MakeAsync(cancellationToken);
        await using var service = await ServiceProcess.StartAsync(
            settings,
            environment,
            token,
            clock,
            cancellationToken
        );
        var stages = new List<FleetStage>();
        Add("started, and read all points", service.AllRead);
        var started = clock.GetTimestamp();
        await InspectAsync(service, cancellationToken);
        Add($"showed every kind of page {clusters.Count} times", clock.GetElapsedTime(started).TotalSeconds);
        started = clock.GetTimestamp();
        await Task.WhenAll(
            service.BackUpAllAsync(clusters, cancellationToken),
            InspectAsync(service, cancellationToken)
        );
        var backups = clock.GetElapsedTime(started).TotalSeconds;
        Add("backed up, verified and pruned every cluster, and showed the same again meanwhile", backups);
        started = clock.GetTimestamp();
        var proofs = await ProveAsync(service, backups, cancellationToken);
        Add($"proved {proofs.Seconds.Count} of the clusters", clock.GetElapsedTime(started).TotalSeconds);
        return new FleetRun(clusters.Count, clusters.Count * PastNights.Count, service.FirstPage, stages, proofs);

        void Add(string done, double seconds)
        {
            stages.Add(new FleetStage(done, seconds, service.ResidentMiB, service.PeakMiB));
            Console.Error.WriteLine($"fleet: {done} in {seconds:0.0} s, peak {stages[^1].PeakMiB:0} MiB");
        }
    }

    // Only some clusters are proven, because proving all would take longer than the rest of the benchmark.
    private async Task<FleetProofs> ProveAsync(
        ServiceProcess service,
        double backups,
        CancellationToken cancellationToken
    )
    {
        var clusters = environment.Clusters;
        var started = clock.GetTimestamp();
        var seconds = new List<double>();
        foreach (var some in clusters.Chunk(s_proofsAtOnce))
        {
            if (clock.GetElapsedTime(started) >= settings.Proving)
            {
                break;
            }

            var proofs = some.Select(cluster => service.ProveAsync(cluster, cancellationToken));
            seconds.AddRange(await Task.WhenAll(proofs));
        }

        var night = TimeSpan.FromSeconds(backups + (clusters.Count * seconds.Average() / s_proofsAtOnce));
        return new FleetProofs(s_proofsAtOnce, seconds, night.TotalHours);
    }

    // The requests are sequential because this measures memory, not speed.
    private async Task InspectAsync(ServiceProcess service, CancellationToken cancellationToken)
    {
        foreach (var cluster in environment.Clusters)
        {
            var path = $"/api/v1/clusters/{cluster}/points";
            using var points = JsonDocument.Parse(await service.ReadAsync(path, cancellationToken));
            // Use the newest point: the oldest may be pruned before its page is requested.
            var point = points.RootElement[0].GetProperty("id").GetString();
            foreach (var page in PagesOf(cluster, $"points/{point}"))
            {
                await service.ReadAsync(page, cancellationToken);
            }
        }
    }

    private static string[] PagesOf(string cluster, string point) =>
        [
            "/",
            "/work",
            "/queue",
            "/metrics",
            "/runbooks/README.md",
            $"/clusters/{cluster}?all=true",
            $"/clusters/{cluster}/{point}",
            "/api/v1/clusters",
            "/api/v1/work",
            $"/api/v1/clusters/{cluster}",
            $"/api/v1/clusters/{cluster}/drills",
            $"/api/v1/clusters/{cluster}/{point}",
        ];
}
