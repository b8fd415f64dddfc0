using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Moments;

/// <summary>Puts the changes that a node has set aside into the snapshot of a volume's first pass.</summary>
/// <param name="ignored">The prefixes of <see cref="IgnorePaths"/>. Those entries stay as they are.</param>
/// <remarks>
/// restic may have missed unchanged files, if their directory was moved away and back. The methods then throw a
/// <see cref="SourceUnavailableException"/>.
/// </remarks>
internal sealed class SnapshotPatch(SnapshotEditor editor, FileScan scan, IEnumerable<string> ignored)
{
    private readonly List<string> _ignored = [.. ignored.Select(TreeName.KeyOf)];
    private readonly List<string> _changed = [];

    public SnapshotEditor Editor => editor;

    /// <summary>After <see cref="CompleteAsync"/>, it has the changed paths too, and lacks the databases that are gone.</summary>
    public FileScan Scan { get; private set; } = FileScan.None;

    /// <param name="storeAsync">Stores the content of a file, and returns the entry that has it.</param>
    public async Task ApplyAsync(
        ChangedDirectory changed,
        Func<ChangedFile, Task<JsonObject?>> storeAsync,
        CancellationToken cancellationToken
    )
    {
        var directory = await FindAsync(changed.Path, cancellationToken) ?? throw Missed();
        if (changed.Kept.Any(kept => (ulong?)directory.NodeOf(kept.Key)?["inode"] != (ulong)kept.Value))
        {
            throw Missed();
        }

        directory.Metadata = changed.Metadata is null ? null : TreeNode.Of(changed.Metadata);
        var outdated = directory.Keys.Except(changed.Kept.Keys).Except(changed.Subdirectories);
        foreach (var key in outdated.Where(key => !IsIgnored(changed.Path, key)))
        {
            await directory.RemoveKeyAsync(key, cancellationToken);
            _changed.Add(Path.Join(changed.Path, key));
        }

        foreach (var key in changed.Subdirectories)
        {
            _ =
                await directory.ChildAsync(key, cancellationToken)
                ?? await directory.CreateAsync(key, cancellationToken);
        }

        foreach (var file in changed.Files)
        {
            var node = TreeNode.Of(file.Metadata);
            var hasContent = file.Copy is not null || file.Reader is not null;
            await directory.PutAsync(
                file.Name,
                hasContent ? TreeNode.WithContent(node, await storeAsync(file)) : node,
                cancellationToken
            );
            _changed.Add(Path.Join(changed.Path, file.Name));
        }

        _changed.Add(changed.Path);
    }

    /// <param name="last">The reply without directories.</param>
    public async Task CompleteAsync(ChangesRead last, CancellationToken cancellationToken)
    {
        foreach (var (path, inode) in last.Linked)
        {
            await MarkLinkedAsync(path, inode, cancellationToken);
        }

        var files = last.Files;
        var parents = _ignored.Select(prefix => FileSamples.DirectoryOf(prefix.TrimEnd('/'))).Distinct();
        foreach (var path in parents.Where(path => !FileScan.HasPrefix(path, _ignored)))
        {
            var directory = await FindAsync(path, cancellationToken);
            foreach (var key in (directory?.Keys ?? []).Where(key => IsIgnored(path, key)))
            {
                files += (await directory!.SizeAsync(key, cancellationToken)).Files;
            }
        }

        if (files != editor.Files)
        {
            throw Missed();
        }

        Scan = await UpdateScanAsync(cancellationToken);
    }

    // restic restores two names as one file only if each of them counts several links.
    private async Task MarkLinkedAsync(string path, long inode, CancellationToken cancellationToken)
    {
        var key = Path.GetFileName(path);
        var directory = await FindAsync(FileSamples.DirectoryOf(path), cancellationToken);
        if (directory?.NodeOf(key) is { } node && (ulong?)node["inode"] == (ulong)inode && !((int?)node["links"] > 1))
        {
            node["links"] = 2;
            await directory.PutAsync(key, node, cancellationToken);
        }
    }

    private async Task<FileScan> UpdateScanAsync(CancellationToken cancellationToken)
    {
        var changed = _changed.ConvertAll(TreeName.TextOf);
        var present = new List<FoundDatabase>();
        foreach (var found in scan.Databases)
        {
            if (
                !changed.Exists(path => FileScan.IsWithin(found.Path, path))
                || await ExistsAsync(found.Path, cancellationToken)
            )
            {
                present.Add(found);
            }
        }

        return new FileScan(present, scan.Changed is null ? null : [.. changed.Union(scan.Changed)]);
    }

    private static SourceUnavailableException Missed() =>
        new("restic has missed files that were moved while it read the volume", "run the backup again");

    private bool IsIgnored(string directory, string key) => FileScan.HasPrefix(Path.Join(directory, key), _ignored);

    private async Task<bool> ExistsAsync(string path, CancellationToken cancellationToken) =>
        path.Length == 0
        || (await FindAsync(TreeName.KeyOf(FileSamples.DirectoryOf(path)), cancellationToken))?.Has(
            Path.GetFileName(path)
        ) == true;

    /// <param name="path">Of <see cref="TreeName"/> keys.</param>
    private async Task<SnapshotDirectory?> FindAsync(string path, CancellationToken cancellationToken)
    {
        var directory = await editor.OpenAsync("", cancellationToken);
        foreach (var key in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            directory = directory is null ? null : await directory.ChildAsync(key, cancellationToken);
        }

        return directory;
    }
}
