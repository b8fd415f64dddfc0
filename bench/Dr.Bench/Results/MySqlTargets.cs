using Dr.Bench.Measuring;
using Dr.Bench.MySql;

namespace Dr.Bench.Results;

/// <summary>The targets of the MySQL benchmark, with the measured values.</summary>
internal static class MySqlTargets
{
    private const string Backup = "dr-service backup";
    private const double MemoryMiB = 200;

    public static IReadOnlyList<Target> Of(MySqlFigures figures) =>
        [.. Dumps(figures.Dumps), .. Loads(figures.Loads), .. Memory(figures), .. Locked(figures.SecondsLocked)];

    private static IEnumerable<Target> Dumps(IReadOnlyList<Measurement> all) =>
        all.Count == 0
            ? []
            :
            [
                Target.Against(all, Backup, DumpComparison.Pipeline, 0.6),
                Target.Against(all, Backup, DumpComparison.Compressed, 0.25),
                Target.Against(all, Backup, DumpComparison.Plain, 2.0),
            ];

    private static IEnumerable<Target> Loads(IReadOnlyList<Measurement> all) =>
        all.Count == 0
            ? []
            :
            [
                Target.Against(all, LoadComparison.Ours, LoadComparison.Pipeline, 0.45),
                Target.Against(all, LoadComparison.Ours, LoadComparison.Loader, 0.9),
            ];

    private static IEnumerable<Target> Memory(MySqlFigures figures) =>
        new[] { (Backup, figures.Dumps), (LoadComparison.Ours, figures.Loads) }
            .Where(pair => pair.Item2.Count > 0)
            .Select(pair => new Target(
                $"{pair.Item1}: peak memory (the worst round)",
                pair.Item2.Where(measured => measured.Contender == pair.Item1).Max(measured => measured.PeakMiB),
                MemoryMiB,
                " MiB"
            ));

    private static IEnumerable<Target> Locked(IReadOnlyList<double> seconds) =>
        seconds.Count == 0 ? [] : [new("time under a global lock (the worst dump)", seconds.Max(), 1, " s")];
}
