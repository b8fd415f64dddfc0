using Dr.Application.Configuration;
using Dr.Bench.Comparisons;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Bench.Service;

/// <summary>Fills a store with the points that retention keeps after years of nightly backups, for every cluster in dr.yaml.</summary>
internal sealed class PastNights(BenchSettings settings, BenchEnvironment environment, TimeProvider clock)
{
    /// <summary>How many points each cluster gets: as many as the default retention keeps at most.</summary>
    public static int Count => s_ages.Length;

    // The default interval at which every stored byte is read again. Each read adds a proof.
    private const int RereadDays = 30;

    // Ages in days: daily for two weeks, then weekly for eight weeks, monthly for a year, and yearly for three years.
    private static readonly int[] s_ages =
    [
        .. Enumerable.Range(1, 14),
        .. Enumerable.Range(1, 8).Select(week => 14 + (7 * week)),
        .. Enumerable.Range(1, 12).Select(month => 70 + (30 * month)),
        .. Enumerable.Range(1, 3).Select(year => 430 + (365 * year)),
    ];

    public async Task MakeAsync(CancellationToken cancellationToken)
    {
        var started = clock.GetTimestamp();
        await BenchEnvironment.OutputAsync(
            settings.Service,
            ["backup", environment.Clusters[0], "--config", environment.Configuration, "--quiet", "--json"],
            cancellationToken
        );
        var configuration = DrConfiguration.Read(environment.Configuration, _ => null);
        using var model = await PointModel.ReadAsync(configuration, environment.Store, cancellationToken);
        environment.Clear();
        var now = clock.GetUtcNow();
        foreach (var cluster in configuration.Clusters)
        {
            var layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
            foreach (var age in s_ages)
            {
                await model.CopyAsync(layout, now.AddDays(-age), Checks(now, age), cancellationToken);
            }
        }

        // Sync now, or pending writes would be flushed while the service is measured.
        environment.ClearScratch();
        Console.Error.WriteLine(
            $"made {environment.Clusters.Count} × {Count} points in {clock.GetElapsedTime(started).TotalSeconds:0} s"
        );
    }

    // A point is read back, opened and restored on the night of its capture, and then opened periodically.
    private static IEnumerable<(ProofLevel Level, DateTimeOffset At)> Checks(DateTimeOffset now, int age)
    {
        var captured = now.AddDays(-age);
        return
        [
            (ProofLevel.Stored, captured.AddMinutes(1)),
            (ProofLevel.Opened, captured.AddMinutes(2)),
            (ProofLevel.Proven, captured.AddMinutes(3)),
            .. Enumerable
                .Range(1, (age - 1) / RereadDays)
                .Select(time => (ProofLevel.Opened, captured.AddDays(RereadDays * time))),
        ];
    }
}
