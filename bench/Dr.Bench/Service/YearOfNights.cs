using Dr.Bench.Comparisons;

namespace Dr.Bench.Service;

/// <summary>The service's resource use after the given number of nights per cluster.</summary>
/// <param name="PeakMiB">Peak memory since the start of the year.</param>
internal sealed record Month(int Nights, double ResidentMiB, double PeakMiB, int Threads, int Handles);

/// <summary>
/// Runs nights back to back. Each is a backup, its verification and a prune, for all clusters at once. Each month ends with a proof.
/// </summary>
internal sealed class YearOfNights(
    BenchSettings settings,
    BenchEnvironment environment,
    string token,
    TimeProvider clock
)
{
    private const int Months = 12;

    // Point names have one-second resolution, and a point that is ahead of the clock is reported as degraded.
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(1);

    public async Task<IReadOnlyList<Month>> RunAsync(CancellationToken cancellationToken)
    {
        await using var service = await ServiceProcess.StartAsync(
            settings,
            environment,
            token,
            clock,
            cancellationToken
        );
        var seen = new List<Month>();
        for (var night = 1; night <= settings.Nights; night++)
        {
            var work = environment.Clusters.Select(cluster => service.BackUpAsync(cluster, cancellationToken));
            await Task.WhenAll([.. work, Task.Delay(s_shortest, clock, cancellationToken)]);
            if (night >= settings.Nights * (seen.Count + 1) / Months)
            {
                // Only one cluster is proven, because a proof takes as long as several nights.
                var proven = environment.Clusters[seen.Count % environment.Clusters.Count];
                var seconds = await service.ProveAsync(proven, cancellationToken);
                seen.Add(new Month(night, service.ResidentMiB, service.PeakMiB, service.Threads, service.Handles));
                Console.Error.WriteLine(
                    $"night {night}: {seen[^1].ResidentMiB:0} MiB, peak {seen[^1].PeakMiB:0}, {seen[^1].Handles} handles; a proof took {seconds:0.0} s"
                );
            }
        }

        return seen;
    }

    /// <summary>Memory growth in percent from the third month, when the service is fully warmed up, to the last.</summary>
    public static double Growth(IReadOnlyList<Month> year) =>
        ((year[^1].ResidentMiB / year[Math.Min(2, year.Count - 1)].ResidentMiB) - 1) * 100;
}
