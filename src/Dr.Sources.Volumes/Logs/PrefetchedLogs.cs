using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>
/// Verifies replays before the files that they start from are written, and keeps their bytes in unlinked files. The application is then
/// not down for a second download. Safe for concurrent use.
/// </summary>
internal sealed class PrefetchedLogs
{
    // Null for a replay that is verified, but not kept.
    private readonly ConcurrentDictionary<(LogSegments, LogPlace From, LogPlace To), Stream?> _verified = new();

    /// <param name="folder">A private folder for temporary files.</param>
    /// <exception cref="IntegrityException">A segment is missing or damaged.</exception>
    public async Task VerifyAsync(StoredLogs logs, LogReplay replay, string folder, CancellationToken cancellationToken)
    {
        if (_verified.ContainsKey(KeyOf(replay)))
        {
            return;
        }

        var copy = replay.Bytes <= ScratchStream.SpareSpaceIn(folder) ? new ScratchStream(folder) : null;
        try
        {
            await logs.WriteAsync(replay, copy ?? Stream.Null, cancellationToken);
            copy?.Position = 0;
            _verified[KeyOf(replay)] = copy;
        }
        catch
        {
            await (copy?.DisposeAsync() ?? ValueTask.CompletedTask);
            throw;
        }
    }

    /// <returns>Its bytes, once; null if they must be read from the store. The caller disposes them.</returns>
    public Stream? Take(LogReplay replay) =>
        _verified.GetValueOrDefault(KeyOf(replay)) is { } copy && _verified.TryUpdate(KeyOf(replay), null, copy)
            ? copy
            : null;

    private static (LogSegments, LogPlace, LogPlace) KeyOf(LogReplay replay) =>
        (replay.Segments, replay.From, replay.To);
}
