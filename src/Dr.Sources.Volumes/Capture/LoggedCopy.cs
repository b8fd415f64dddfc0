using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>
/// Takes a server's files from its last snapshots instead of reading them, and records how far its stored log must be replayed. The new
/// snapshots have all those files, so they need no other backup.
/// </summary>
/// <param name="mark">See <see cref="IServerLogin.StartMarkAsync"/>.</param>
/// <param name="earlier">The server in its last snapshot.</param>
/// <param name="snapshots">By name, the last of each of its volumes.</param>
internal sealed class LoggedCopy(
    IServerCopy mark,
    StoredServer earlier,
    IReadOnlyDictionary<string, VolumeSnapshot> snapshots,
    LogTail log,
    TimeProvider clock
) : IServerCopy
{
    private DateTimeOffset _markedAt;

    public DatabaseServer Server => mark.Server;

    public bool IsReplica => mark.IsReplica;

    public IEnumerable<(string Volume, string Prefix)> Owned => mark.Owned;

    public IEnumerable<(string Volume, string Pattern)> Excluded =>
        Owned.Select(entry => (entry.Volume, $"/{ResticPattern.Literal(entry.Prefix)}*"));

    /// <summary>When its files were copied.</summary>
    public DateTimeOffset CopiedAt => earlier.Moment;

    /// <inheritdoc cref="LoggedState.Replay"/>
    public LogReplay? Replay { get; private set; }

    // The search for a moment may never ask.
    public Task StopAsync(CancellationToken cancellationToken) => MarkAsync(cancellationToken);

    public async Task<bool> MarkAsync(CancellationToken cancellationToken)
    {
        await mark.MarkAsync(cancellationToken);
        _markedAt = clock.GetUtcNow();
        return true;
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        await mark.FinishAsync(editors, cancellationToken);
        // A directory that is merged twice would be stored again, with all that is below it.
        var outermost = Owned
            .Distinct()
            .Where(inner =>
                !Owned.Any(outer =>
                    outer != inner
                    && outer.Volume == inner.Volume
                    && inner.Prefix.StartsWith(outer.Prefix, StringComparison.Ordinal)
                )
            );
        foreach (var (volume, prefix) in outermost)
        {
            var start = prefix.LastIndexOf('/') + 1;
            await editors[volume].TakeAsync(snapshots[volume], prefix[..start], prefix[start..], cancellationToken);
        }

        if (mark.Complete(earlier.Member)!.LogEnd is { } end)
        {
            Replay = await log.AwaitAsync(earlier, end, _markedAt, cancellationToken);
        }
    }

    public DatabaseMember? Complete(DatabaseMember? member) =>
        mark.Complete(member) is { } completed ? completed with { LogEnd = earlier.Member.LogEnd } : null;

    public ValueTask DisposeAsync() => mark.DisposeAsync();
}
