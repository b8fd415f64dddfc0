using Dr.Bench.Comparisons;
using Dr.Bench.Etcd;
using Dr.Bench.Results;

namespace Dr.Bench;

/// <summary>The benchmark of a whole restore onto machines of the lab.</summary>
internal static class ClusterBench
{
    /// <returns>The path of the page.</returns>
    public static async Task<string> RunAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(settings.Work);
        var machine = Machine.Describe(settings.Work, clock);
        var tools = new Dictionary<string, string> { ["ETCDCTL"] = settings.Etcdctl };
        var environment = new BenchEnvironment(settings, CapturedMember.Source, tools, clock);
        await environment.PrepareAsync(cancellationToken);
        var cluster = new ClusterComparison(settings, environment, clock);
        var figures = new ClusterFigures
        {
            Date = clock.GetUtcNow(),
            Machine = machine,
            Versions = await Versions.ReadAsync(settings, [settings.Etcd], cancellationToken),
            Rounds = settings.Rounds,
            MiB = settings.LargeMiB,
            Restores = await cluster.RunAsync(cancellationToken),
            Estimates = cluster.Estimates,
            LoadAtEnd = Machine.Load(),
        };
        environment.Clear();
        return ClusterPage.Write(figures, cluster.Contenders, settings.Results);
    }
}
