using Dr.Pipelines;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>A replay, and the store that has its bytes.</summary>
internal sealed record LogInput(StoredLogs Logs, LogReplay Replay)
{
    /// <summary>Sees the bytes as they arrive; null for none.</summary>
    public ITap? Tap { get; init; }

    /// <summary>Null if no bytes were read ahead.</summary>
    public PrefetchedLogs? Prefetched { get; init; }

    /// <inheritdoc cref="StoredLogs.WriteAsync"/>
    public async Task WriteAsync(Stream output, CancellationToken cancellationToken)
    {
        await using var observed = Tap is null ? null : new TapStream(output, Tap);
        await using var prefetched = Prefetched?.Take(Replay);
        await (
            prefetched?.CopyToAsync(observed ?? output, cancellationToken)
            ?? Logs.WriteAsync(Replay, observed ?? output, cancellationToken)
        );
    }
}
