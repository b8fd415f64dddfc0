using Dr.Findings;

namespace Dr.Capture;

/// <summary>One source while it is being captured.</summary>
public interface ICapture : IAsyncDisposable
{
    /// <summary>The artifacts to capture, in start order.</summary>
    IReadOnlyList<IArtifactCapture> Artifacts { get; }

    /// <summary>How many of the artifacts may be written at the same time; at least 1.</summary>
    int Parallelism { get; }

    /// <summary>The finding for a restore into the source that has not finished; null if there is none.</summary>
    Finding? UnfinishedRestore => null;

    /// <summary>Called once after all artifacts were written: what was observed.</summary>
    Task<SourceReport> EndAsync(CancellationToken cancellationToken);
}
