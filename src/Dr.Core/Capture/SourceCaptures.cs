using System.Runtime.ExceptionServices;
using Dr.Errors;
using Dr.Runs;

namespace Dr.Capture;

/// <summary>One source that was captured and stored.</summary>
internal sealed record CapturedSource(string Name, IReadOnlyList<SealedArtifact> Artifacts, SourceReport Report);

/// <summary>Captures the sources of one point in order. A source that fails does not stop the others.</summary>
/// <param name="retried">The sources that an earlier, partial point lacks. If all of them fail again, a new point adds nothing.</param>
internal sealed class SourceCaptures(
    RecoveryPointId id,
    ArtifactSealer sealer,
    IReadOnlyList<string> retried,
    IProgress<RunEvent> progress
)
{
    public List<CapturedSource> Captured { get; } = [];

    public List<SourceFailure> Failed { get; } = [];

    /// <exception cref="Exception">The store failed, or no point is worth committing: then it is the failure of a source.</exception>
    public async Task RunAsync(IReadOnlyList<ISource> sources, CancellationToken cancellationToken)
    {
        var awaited = retried.Intersect(sources.Select(source => source.Name)).ToList();
        foreach (var source in sources)
        {
            try
            {
                Captured.Add(await CaptureAsync(source, cancellationToken));
            }
            catch (Exception exception)
                when (sources.Count > 1
                    && !cancellationToken.IsCancellationRequested
                    && SourceFailure.IsOfSource(exception)
                )
            {
                if (awaited.Remove(source.Name) && awaited.Count == 0)
                {
                    throw;
                }

                Failed.Add(new SourceFailure(source.Name, exception));
                progress.Report(new RunEvent($"{source.Name}/capture", RunEventKind.Failed, exception.Message));
            }
        }

        // why: key material alone restores nothing
        if (
            Failed.Count > 0
            && Captured.TrueForAll(source =>
                source.Artifacts.Count == 0 || source.Artifacts.Any(artifact => artifact.Entry.Name.IsKeyMaterial)
            )
        )
        {
            ExceptionDispatchInfo.Throw(Failed[0].Cause);
        }
    }

    private async Task<CapturedSource> CaptureAsync(ISource source, CancellationToken cancellationToken)
    {
        await using var capture = await source.BeginAsync(cancellationToken);
        // A retry is worth a point only if it gains a usable source.
        if (retried.Contains(source.Name) && capture.UnfinishedRestore is { } restore)
        {
            throw new SourceUnavailableException(
                $"will not capture {restore.Subject}: {restore.Message}",
                restore.Hint
            );
        }
        var artifacts = new SealedArtifact[capture.Artifacts.Count];
        // The first failure ends the other artifacts, and is the one that is thrown.
        await Parallel.ForAsync(
            0,
            artifacts.Length,
            new ParallelOptions { MaxDegreeOfParallelism = capture.Parallelism, CancellationToken = cancellationToken },
            async (index, stop) => artifacts[index] = await sealer.SealAsync(id, capture.Artifacts[index], stop)
        );
        return new CapturedSource(source.Name, artifacts, await capture.EndAsync(cancellationToken));
    }
}
