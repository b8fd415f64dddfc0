using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Service;

/// <summary>Seconds of one backup.</summary>
/// <param name="Round">From 1.</param>
/// <param name="Quiet">Without page requests.</param>
/// <param name="Busy">Under page load.</param>
/// <param name="PerSecond">Responses per second under load.</param>
internal sealed record BusyRound(int Round, double Quiet, double Busy, double PerSecond);

/// <summary>Measures how much page load slows a backup.</summary>
internal sealed class BusyPage(BenchSettings settings, BenchEnvironment environment, string token, TimeProvider clock)
{
    public const int PerSecond = 500;
    private const int Ticks = 100;

    // The second path models a client that keeps polling without a login and is rejected each time.
    private static readonly (string Path, int Status)[] s_pages = [("/", 200), ("/api/v1/nothing", 404)];

    public async Task<IReadOnlyList<BusyRound>> RunAsync(CancellationToken cancellationToken)
    {
        await using var service = await ServiceProcess.StartAsync(
            settings,
            environment,
            token,
            clock,
            cancellationToken
        );
        var cluster = environment.Clusters[0];
        // Warm-up: the first run of each kind has cold files and JIT recompilation.
        await service.BackUpAsync(cluster, cancellationToken);
        await BackUpHammeredAsync(service, cancellationToken);
        var rounds = new List<BusyRound>();
        for (var round = 1; round <= settings.Rounds; round++)
        {
            var quiet = await service.BackUpAsync(cluster, cancellationToken);
            var (busy, perSecond) = await BackUpHammeredAsync(service, cancellationToken);
            rounds.Add(new BusyRound(round, quiet, busy, perSecond));
            Console.Error.WriteLine($"page {round}: backup {quiet:0.00} s, under load {busy:0.00} s");
        }

        return rounds;
    }

    public static double Slower(IReadOnlyList<BusyRound> rounds) =>
        (Ratio.Of(rounds.Select(round => round.Busy), rounds.Select(round => round.Quiet)).OfMedians - 1) * 100;

    private async Task<(double Seconds, double PerSecond)> BackUpHammeredAsync(
        ServiceProcess service,
        CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var started = clock.GetTimestamp();
        var hammer = Task.Factory.StartNew(
            () => Hammer(enough.Token),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        var seconds = await service.BackUpAsync(environment.Clusters[0], cancellationToken);
        var elapsed = clock.GetElapsedTime(started).TotalSeconds;
        await enough.CancelAsync();
        return (seconds, await hammer / elapsed);
    }

    /// <summary>Sends requests at a fixed rate without waiting for responses.</summary>
    /// <returns>The number of responses.</returns>
    private int Hammer(CancellationToken enough)
    {
        var visitors = Enumerable
            .Range(0, PerSecond / Ticks)
            .Select(number => s_pages[number % s_pages.Length])
            .Select(page => new Visitor(new Uri(ServiceProcess.Address + page.Path), page.Status))
            .ToList();
        var (started, answers) = (clock.GetTimestamp(), 0);
        for (var tick = 1; !enough.IsCancellationRequested; tick++)
        {
            answers += visitors.Sum(visitor => visitor.Ask());
            var early = TimeSpan.FromSeconds((double)tick / Ticks) - clock.GetElapsedTime(started);
            enough.WaitHandle.WaitOne(early > TimeSpan.Zero ? early : TimeSpan.Zero);
        }

        visitors.ForEach(visitor => visitor.Dispose());
        return answers;
    }
}
