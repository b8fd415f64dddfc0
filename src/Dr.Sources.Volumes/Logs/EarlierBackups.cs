using System.Runtime.CompilerServices;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Finds a backup that a chain continues among the captures and points of a store.</summary>
internal sealed class EarlierBackups(RestoreSource.FromPoint source)
{
    private readonly string? _password = VolumesFacts.Of(source.Point.Manifest).PasswordId;

    /// <summary>The snapshots of each that was completed during the chain and by a time, newest first.</summary>
    /// <param name="allCaptures">If false, the only capture is the first of the chain.</param>
    public async IAsyncEnumerable<IReadOnlyList<VolumeSnapshot>> ListAsync(
        StoredChain chain,
        DateTimeOffset until,
        bool allCaptures,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var space = chain.Last.Subject!.Split('/')[0];
        var log = new CaptureLog(source.Reader.Store, source.Reader.Layout, source.Catalog!.Trusted);
        var captures =
            from entry in (await log.ListAsync(space, cancellationToken))[space]
            where entry.Kind != CaptureKind.Failed && (allCaptures || entry.CompletedAt == chain.Last.CoveredFrom)
            select new Backup(entry.CompletedAt, entry, null);
        var points =
            from entry in (await source.Catalog.ListAsync(cancellationToken)).Points
            where entry.State != PointState.Suspect && !entry.Point.IsInterim
            select new Backup(entry.Point.CompletedAt, null, entry.Point);
        var all = captures
            .Concat(points)
            .Where(backup => backup.CompletedAt >= chain.Facts.Since && backup.CompletedAt <= until);
        foreach (var (_, entry, point) in all.OrderByDescending(backup => backup.CompletedAt))
        {
            if (point is not null && VolumesFacts.Of(point.Manifest) is var facts && facts.PasswordId == _password)
            {
                yield return facts.Snapshots;
            }
            else if (entry is not null && await log.FindAsync(entry, cancellationToken) is { } capture)
            {
                var password = capture.PasswordId == _password ? null : capture.SealedPassword;
                yield return [.. capture.Snapshots().Select(snapshot => snapshot with { SealedPassword = password })];
            }
        }
    }

    private sealed record Backup(DateTimeOffset CompletedAt, CaptureEntry? Capture, RecoveryPoint? Point);
}
