using Dr.Errors;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Stores the segments of all databases of a cluster, and waits for as long as the store is down.</summary>
/// <param name="index">The next header of the index.</param>
internal sealed class LogUploads(
    SegmentReader segments,
    SegmentSigner signer,
    Func<SegmentHeader> index,
    TimeProvider clock
) : IDisposable
{
    // Each needs a few megabytes for its compression.
    private const int AtOnce = 4;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _running = new(AtOnce);

    public SegmentReader Segments => segments;

    public required FollowerSignals Signals { get; init; }

    public ChangeFingerprints Fingerprints => signer.Fingerprints;

    /// <summary>Has the cluster, the writer and the retention.</summary>
    public SegmentHeader Template => index();

    /// <param name="failed">Receives the reason for each retry.</param>
    /// <exception cref="DrException">The chain in the store is no longer the one that this segment continues.</exception>
    public async Task<SegmentHeader> PutAsync(
        SegmentHeader header,
        Stream data,
        Action<string> failed,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            await _running.WaitAsync(cancellationToken);
            try
            {
                return await PutOnceAsync(header, data, cancellationToken);
            }
            catch (DrException exception) when (exception is not StoreException { Kind: StoreErrorKind.AlreadyExists })
            {
                if (exception is not StoreException && await IsMountedAsync(cancellationToken))
                {
                    throw;
                }

                failed(exception.Message);
            }
            finally
            {
                _running.Release();
            }

            await Task.Delay(s_pause, clock, cancellationToken);
        }
    }

    /// <exception cref="DrException">The store lacks the last index, as the directory of an unmounted disk does.</exception>
    public async Task RequireMountedAsync(CancellationToken cancellationToken)
    {
        if (!await IsMountedAsync(cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                "the newest segments have disappeared from the store",
                "check that the disk of the store is mounted"
            );
        }
    }

    public void Dispose() => _running.Dispose();

    private async Task<SegmentHeader> PutOnceAsync(
        SegmentHeader header,
        Stream data,
        CancellationToken cancellationToken
    )
    {
        if (header.Number == 1)
        {
            await RequireMountedAsync(cancellationToken);
        }

        try
        {
            return await signer.PutAsync(header, data, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // The response to an earlier attempt may have been lost.
            if (
                await FindAsync(header, header.Number, cancellationToken) is { } stored
                && (stored.By, stored.WrittenAt) == (header.By, header.WrittenAt)
            )
            {
                return stored;
            }

            throw;
        }
    }

    private async Task<bool> IsMountedAsync(CancellationToken cancellationToken) =>
        Template is var next && await FindAsync(next, next.Number - 1, cancellationToken) is not null;

    private Task<SegmentHeader?> FindAsync(SegmentHeader sibling, long number, CancellationToken cancellationToken) =>
        segments.FirstIntactAsync(new(sibling.Source, sibling.Chain, [number]), [number], cancellationToken);
}
