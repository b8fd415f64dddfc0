using Dr.Findings;

namespace Dr.Capture;

/// <summary>A source that adds the findings of a comparison with earlier points to its report.</summary>
public sealed class ComparedSource(ISource source, Func<SourceReport, IEnumerable<Finding>> compare) : ISource
{
    public string Name => source.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
        new ComparedCapture(await source.BeginAsync(cancellationToken), compare);

    private sealed class ComparedCapture(ICapture capture, Func<SourceReport, IEnumerable<Finding>> compare) : ICapture
    {
        public IReadOnlyList<IArtifactCapture> Artifacts => capture.Artifacts;

        public int Parallelism => capture.Parallelism;

        public Finding? UnfinishedRestore => capture.UnfinishedRestore;

        public async Task<SourceReport> EndAsync(CancellationToken cancellationToken)
        {
            var report = await capture.EndAsync(cancellationToken);
            return report with { Findings = [.. report.Findings, .. compare(report)] };
        }

        public ValueTask DisposeAsync() => capture.DisposeAsync();
    }
}
