using Dr.Modules.Restores;
using Dr.Runs;
using Dr.Segments;

namespace Dr.Modules.Sources;

/// <summary>What a source adds for <c>continuous.databases</c>: each database inside its data has a log of its own.</summary>
public interface IDatabaseLogs
{
    /// <summary>A feed that writes the <see cref="StreamIndex"/>, and meanwhile stores those logs.</summary>
    /// <param name="context">With the store, and the jobs that take new backups.</param>
    IChangeFeed CreateFeed(
        IConfiguredSource source,
        SourceContext context,
        SegmentReader segments,
        SegmentSigner signer
    );

    /// <summary>Replays the logs that lead to a point and beyond it.</summary>
    Task<ChangesReport> ProveAsync(
        ProofContext context,
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );
}
