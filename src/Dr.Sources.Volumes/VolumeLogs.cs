using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Segments;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Following;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes;

/// <summary>Continuous protection of the databases on volumes.</summary>
internal sealed class VolumeLogs(VolumeTools tools, EngineCatalog engines) : IDatabaseLogs
{
    public IChangeFeed CreateFeed(
        IConfiguredSource source,
        SourceContext context,
        SegmentReader segments,
        SegmentSigner signer
    ) => new DatabaseFeed((VolumeOptions)source, context, segments, signer);

    public Task<ChangesReport> ProveAsync(
        ProofContext context,
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => new LogProof(tools, engines, context, source, progress).RunAsync(cancellationToken);
}
