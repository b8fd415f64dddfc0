using Dr.Bench.Measuring;
using Dr.Bench.Objects;

namespace Dr.Bench.Results;

/// <summary>The targets of the objects benchmark, with the measured values.</summary>
internal static class ObjectsTargets
{
    private const string Backup = "dr-service backup";
    private const double MemoryMiB = 200;

    public static IReadOnlyList<Target> Of(ObjectsFigures figures) =>
        [
            .. figures.Exports.Count == 0
                ? []
                : new[] { Target.Against(figures.Exports, Backup, ExportComparison.Kubectl, 0.35) },
            .. figures.Loads.Count == 0
                ? []
                : new[] { Target.Against(figures.Loads, ApplyComparison.Ours, ApplyComparison.Kubectl, 0.4) },
            .. Memory(figures.Exports, Backup),
            .. Memory(figures.Loads, ApplyComparison.Ours),
        ];

    private static IEnumerable<Target> Memory(IReadOnlyList<Measurement> all, string ours) =>
        all.Count == 0
            ? []
            :
            [
                new(
                    $"{ours}: peak memory (the worst round)",
                    all.Where(round => round.Contender == ours).Max(round => round.PeakMiB),
                    MemoryMiB,
                    " MiB"
                ),
            ];
}
