namespace Dr.Sources.Volumes.Differences;

/// <summary>What turns the files of one snapshot into those of another. Paths are relative to the volume.</summary>
/// <remarks>
/// restic changes an existing file correctly only if it is a regular one without hard links, and it fills its holes. Any other entry that
/// differs is therefore removed first.
/// </remarks>
internal sealed class VolumeDifference
{
    private readonly SnapshotTrees _wanted;
    private readonly SnapshotTrees _present;
    private readonly List<LinkedFile> _linked = [];

    private VolumeDifference(SnapshotTrees wanted, SnapshotTrees present)
    {
        _wanted = wanted;
        _present = present;
    }

    /// <summary>The entries to remove, with all that is below them.</summary>
    public List<string> Removed { get; } = [];

    /// <summary>The entries that restic must visit, also if only their metadata differs. A directory stands only for itself.</summary>
    public HashSet<string> Written { get; } = [""];

    /// <summary>Those of them that get other content.</summary>
    public List<ChangedFile> Files { get; } = [];

    /// <exception cref="Errors.DrException">The store failed, or a snapshot is damaged.</exception>
    public static async Task<VolumeDifference> FindAsync(
        (SnapshotTrees Trees, TreeEntry Root) wanted,
        (SnapshotTrees Trees, TreeEntry Root) present,
        CancellationToken cancellationToken
    )
    {
        var difference = new VolumeDifference(wanted.Trees, present.Trees);
        await difference.CompareAsync("", wanted.Root.Subtree, present.Root.Subtree, cancellationToken);
        difference.CompareLinks();
        return difference;
    }

    /// <summary>Whether restic can change an existing file into this one, and leave it as small on the disk as a new one.</summary>
    public static bool CanBePatched(TreeEntry file) =>
        file is { IsFile: true, Inode: null } && file.HoleBytes <= file.Size / 8;

    private async Task CompareAsync(
        string directory,
        string? wantedTree,
        string? presentTree,
        CancellationToken cancellationToken
    )
    {
        var wantedEntries = await _wanted.ReadAsync(wantedTree, cancellationToken);
        var presentEntries = (
            presentTree == wantedTree ? wantedEntries : await _present.ReadAsync(presentTree, cancellationToken)
        ).ToDictionary(entry => entry.Name);
        foreach (var wanted in wantedEntries)
        {
            var path = SnapshotTrees.Join(directory, wanted.Name);
            if (presentEntries.Remove(wanted.Name, out var present) && present.Type != wanted.Type)
            {
                Remove(path);
                present = null;
            }

            if (wanted.IsFile)
            {
                CompareFiles(path, wanted, present);
            }
            else if (present is null || present.Inode is not null || !wanted.HasMetadataOf(present))
            {
                // restic replaces a link or a device by itself.
                Written.Add(path);
            }

            if (wanted.Subtree is not null)
            {
                await CompareAsync(path, wanted.Subtree, present?.Subtree, cancellationToken);
            }
        }

        foreach (var name in presentEntries.Keys)
        {
            Remove(SnapshotTrees.Join(directory, name));
        }
    }

    private void CompareFiles(string path, TreeEntry wanted, TreeEntry? present)
    {
        var file = new ChangedFile(path, wanted.Size, wanted.Content) { IsLinked = wanted.Inode is not null };
        var hasContent = present is not null && wanted.Content.SequenceEqual(present.Content);
        var isEqual = hasContent && wanted.HasMetadataOf(present!);
        if ((wanted.Inode ?? present?.Inode) is not null)
        {
            _linked.Add(
                new(file, wanted.Inode ?? $"/{path}", present is null ? null : present.Inode ?? $"/{path}", isEqual)
            );
        }
        else if (present is null)
        {
            Write(file);
        }
        else if (hasContent)
        {
            Written.UnionWith(isEqual ? [] : [path]);
        }
        else if (CanBePatched(wanted) && wanted.Content.Length > 1)
        {
            Write(file with { Present = present.Content, PresentSize = present.Size });
        }
        else
        {
            Remove(path);
            Write(file);
        }
    }

    // The names of one file stay only if they are all right, and no other wanted name shares it.
    private void CompareLinks()
    {
        var names = _linked.ToLookup(link => link.PresentInode);
        foreach (var links in _linked.GroupBy(link => link.WantedInode))
        {
            var inode = links.First().PresentInode;
            if (names[inode].Count() == links.Count() && links.All(link => link.IsEqual && link.PresentInode == inode))
            {
                continue;
            }

            foreach (var link in links)
            {
                // The path of a missing file may lead through a symbolic link, and out of the volume.
                if (link.PresentInode is not null)
                {
                    Remove(link.File.Path);
                }

                Write(link.File);
            }
        }
    }

    private void Write(ChangedFile file)
    {
        Written.Add(file.Path);
        Files.Add(file);
    }

    private void Remove(string path)
    {
        Removed.Add(path);

        // That changes the time of its directory.
        Written.Add(SnapshotTrees.ParentOf(path));
    }

    /// <summary>A wanted file that has hard links in one of the snapshots.</summary>
    /// <param name="PresentInode">Null if there is no such file now.</param>
    private sealed record LinkedFile(ChangedFile File, string WantedInode, string? PresentInode, bool IsEqual);
}
