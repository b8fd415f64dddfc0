using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Results;

/// <summary>The targets of the etcd benchmark, with the measured values.</summary>
internal static class Targets
{
    private const string Ours = "dr-service backup";

    public static IReadOnlyList<Target> Of(Figures figures) =>
        [
            .. Captures(figures.Captures),
            .. Restores(figures.Restores),
            .. Memory(figures),
            .. Latencies(figures.Latencies),
        ];

    private static IEnumerable<Target> Captures(IReadOnlyList<Measurement> all) =>
        all.Count == 0
            ? []
            :
            [
                Target.Against(all, Ours, CaptureComparison.Pipeline, 0.85),
                Target.Against(all, Ours, CaptureComparison.Careful, 0.5),
                Target.Against(all, Ours, CaptureComparison.Floor, 1.3),
            ];

    private static IEnumerable<Target> Restores(IReadOnlyList<Measurement> all) =>
        all.Count == 0
            ? []
            :
            [
                Target.Against(all, "dr-restore run", RestoreComparison.InTurn, 0.6),
                Target.Against(all, "dr-restore run", RestoreComparison.AtOnce, 0.9),
            ];

    private static IEnumerable<Target> Memory(Figures figures)
    {
        foreach (
            var (mib, all) in new[] { (figures.SmallMiB, figures.SmallCaptures), (figures.LargeMiB, figures.Captures) }
        )
        {
            var peaks = all.Where(round => round.Contender == Ours).Select(round => round.PeakMiB).ToList();
            if (peaks.Count > 0)
            {
                yield return new($"backup: peak memory at {mib} MiB (the worst round)", peaks.Max(), 150, " MiB");
            }
        }
    }

    private static IEnumerable<Target> Latencies(IReadOnlyList<LatencyRound> all)
    {
        if (all.Count > 0)
        {
            var ratio = Ratio.Of(P99(Ours), P99(CaptureComparison.Floor)).OfMedians;
            yield return new("put latency p99 during a capture: Dr vs. etcdctl", ratio, 1.2, "×");
        }

        IEnumerable<double> P99(string contender) =>
            all.Where(round => round.Contender == contender).OrderBy(round => round.Round).Select(round => round.P99);
    }
}
