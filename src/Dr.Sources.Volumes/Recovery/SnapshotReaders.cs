using System.Collections.Concurrent;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Opens snapshots for comparisons. Each index and tree is downloaded once. Safe for concurrent use.</summary>
/// <param name="cache">A folder, which the caller removes.</param>
internal sealed class SnapshotReaders(VolumeTools tools, RestoreSource.FromPoint source, string cache)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<BlobCheck>>> _opened = new();

    /// <exception cref="Errors.DrException">The store failed, or the snapshot cannot be read.</exception>
    public async Task<(SnapshotTrees Trees, TreeEntry Root)> OpenAsync(
        VolumeSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var trees = (await CheckOfAsync(snapshot, cancellationToken)).Trees;
        return (trees, await trees.ReadRootAsync(snapshot, cancellationToken));
    }

    public Task<BlobCheck> CheckOfAsync(VolumeSnapshot snapshot, CancellationToken cancellationToken) =>
        _opened
            .GetOrAdd(
                $"{snapshot.LocalStore}{snapshot.Repository}",
                _ => new(() => OpenRepositoryAsync(snapshot, cancellationToken))
            )
            .Value;

    private async Task<BlobCheck> OpenRepositoryAsync(VolumeSnapshot snapshot, CancellationToken cancellationToken)
    {
        var repositories = new PointRepositories(tools, source, null, cancellationToken);
        var restic = await repositories.OpenAsync(snapshot);
        var folder = snapshot.LocalStore is null ? cache : Path.Combine(cache, "local");
        var files = repositories.FilesOf(snapshot, new IndexCache(folder, source.Point.Cluster, snapshot.Repository));
        var reader = new ResticReader(files, (await restic.ReaderAsync(cancellationToken)).Cipher);
        return new(new SnapshotTrees(reader, Path.Combine(folder, "trees")));
    }
}
