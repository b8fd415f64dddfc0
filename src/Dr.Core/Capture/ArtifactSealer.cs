using Dr.Errors;
using Dr.Manifests;
using Dr.Pipelines;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Capture;

/// <summary>Seals one artifact into the store and verifies it by reading it back.</summary>
/// <param name="recipients">Used unless the artifact has its own recipients.</param>
public sealed class ArtifactSealer(
    IObjectStore store,
    StoreLayout layout,
    IReadOnlyList<Recipient> recipients,
    IRandomSource random,
    IProgress<RunEvent> progress
)
{
    /// <exception cref="DrException">The source or the store failed, or the bytes read back differ from those sent.</exception>
    public async Task<SealedArtifact> SealAsync(
        RecoveryPointId id,
        IArtifactCapture artifact,
        CancellationToken cancellationToken
    )
    {
        var relativeKey = artifact.Name + StoreLayout.SealedSuffix;
        var key = layout.InPoint(id, relativeKey);
        var step = $"seal/{artifact.Name}";
        var readers = artifact.Recipients ?? recipients;
        progress.Report(
            new RunEvent(step, RunEventKind.Started, $"capture and seal {artifact.Name}")
            {
                Phase = Phases.BackUpCluster,
            }
        );
        var digests = await SealWithRetriesAsync(key, artifact, readers, step, cancellationToken);
        progress.Report(
            new RunEvent(step, RunEventKind.Ended, $"{digests.PlainSize} bytes sealed into {digests.StoredSize}")
        );
        await ReadBackAsync(key, digests, cancellationToken);
        return new SealedArtifact(
            new ArtifactEntry(
                artifact.Name,
                relativeKey,
                ArtifactEntry.ZstdAge,
                digests.StoredSize,
                digests.StoredDigest,
                [.. readers.Select(recipient => recipient.ToString())]
            ),
            new ContentsEntry(artifact.Name, digests.PlainSize, digests.PlainDigest)
        );
    }

    private async Task<SealedDigests> SealWithRetriesAsync(
        ObjectKey key,
        IArtifactCapture artifact,
        IReadOnlyList<Recipient> readers,
        string step,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            try
            {
                return await Sealing
                    .For(readers, random)
                    .SealAsync(
                        artifact.WriteAsync,
                        (content, stop) => store.PutAsync(key, Sent(content, step), stop),
                        cancellationToken
                    );
            }
            catch (DrException exception)
                when (exception is SourceUnavailableException or IntegrityException && artifact.CanRetry)
            {
                progress.Report(new RunEvent(step, RunEventKind.Progressed, $"trying again: {exception.Message}", 0));
            }
        }
    }

    // Progress is reported because other runs treat a job that is silent for long as hung and stop waiting for it.
    private ProgressStream Sent(Stream content, string step) => new(content, step, null, progress);

    private async Task ReadBackAsync(ObjectKey key, SealedDigests sent, CancellationToken cancellationToken)
    {
        var step = $"read-back/{key}";
        progress.Report(new RunEvent(step, RunEventKind.Started, $"read {key} back"));
        var stored = new ProgressReader(store, step, sent.StoredSize, progress);
        var (size, equal) = await sent.Sent.CompareAsync(stored, key, cancellationToken);
        if (!equal)
        {
            throw new IntegrityException(
                $"{key} in {store.Description} differs from what was sent: {size} bytes were read back, {sent.StoredSize} were sent",
                "do not rely on this store until its operator has found the cause; the point was not committed"
            )
            {
                IsStoreFault = true,
            };
        }

        progress.Report(new RunEvent(step, RunEventKind.Ended, $"{size} bytes read back, equal to what was sent"));
    }
}
