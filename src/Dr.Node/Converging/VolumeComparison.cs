using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Converging;

/// <summary>
/// Compares a volume with its tracked state once, and sets aside what differs. If nothing does, the volume had that state from the end
/// of the last comparison until the start of this one.
/// </summary>
internal sealed class VolumeComparison(
    TrackedVolume volume,
    DirectoryWatcher watcher,
    MappedFiles mapped,
    AsideLimits limits
)
{
    private readonly Differences _found = new();

    public Differences Run()
    {
        var events = watcher.Take(volume.Root);
        var entries = volume.Polled.Union(volume.Silent).ToHashSet();
        volume.Polled.Clear();
        foreach (var (entry, kind) in events ?? [])
        {
            if (!entry.Directory.IsGone && volume.Includes(entry))
            {
                entries.Add(entry);
                Record(entry, kind);
            }
        }

        // After the thaw, the application would change them before the audit has listed them.
        volume.HasListedUnwatched = volume is { IsFrozen: true, HasUnwatchedChanges: true };
        if (events is null || volume.NeedsWalk || !volume.Root.IsWatched)
        {
            volume.NeedsWalk = false;
            using var root = volume.Volume.Root.OpenBelow("");
            Walk(volume.Root, root, isRecursive: true);
            volume.Links.IsComplete = true;
            return _found;
        }

        if (volume.HasListedUnwatched)
        {
            entries.UnionWith(
                volume.Root.Tree().Where(directory => !directory.IsWatched).Select(directory => directory.Itself)
            );
        }

        foreach (var same in entries.GroupBy(entry => entry.Directory).OrderBy(same => same.Key.Prefix.Length))
        {
            CompareSome(same.Key, same);
        }

        return _found;
    }

    // An event counts even if the entry looks the same, because it may have been different in between.
    private void Record(EntryName entry, FileEvents kind)
    {
        var content = entry.File?.Content;
        content?.IsSettled = false;
        var harmless = FileEvents.ClosedByWriter | (content?.Growing is null ? FileEvents.None : FileEvents.Written);
        if ((kind & ~harmless) != FileEvents.None)
        {
            content?.EndGrowth();
            _found.Add(entry);
        }
    }

    private void CompareSome(TrackedDirectory directory, IEnumerable<EntryName> entries)
    {
        if (directory.IsGone)
        {
            return;
        }

        using var opened = directory.Open(volume.Volume.Root);
        if (opened is null)
        {
            _found.Add(directory.Itself);
            volume.Polled.Add(directory.Place!.Value);
            return;
        }

        var wasWatched = directory.IsWatched;
        if (directory.Files is null || !wasWatched)
        {
            Walk(directory, opened, isRecursive: false);
        }

        CompareItself(directory, opened);
        foreach (var entry in entries.Where(entry => entry.Name.Length > 0))
        {
            Compare(entry, opened, isRecursive: true);
        }

        if (!wasWatched)
        {
            directory.ForgetFilesIfUnchanged();
        }
    }

    /// <param name="isRecursive">Otherwise only new directories are entered.</param>
    private void Walk(TrackedDirectory directory, OpenDirectory opened, bool isRecursive)
    {
        directory.Files ??= [];
        CompareItself(directory, opened);
        var isBusy = !isRecursive || directory.Metadata is not null || directory.Place is null;
        if (
            !volume.IsQuiet
            && FileSystemStatus.Of(opened.Handle).IsLocal
            && watcher.Add(volume.Root, directory, opened, isBusy)
        )
        {
            directory.IsWatched = true;
            volume.Silent.Remove(directory.Itself);
            // It may have changed just before the watch began.
            CompareItself(directory, opened);
        }
        else
        {
            directory.IsWatched = false;
        }

        var entries = volume.List(directory, opened);
        var deleted = directory.Files.Keys.Concat(directory.Subdirectories.Keys).ToHashSet();
        deleted.ExceptWith(entries.Select(entry => entry.Name));
        foreach (var name in deleted)
        {
            _found.Remove(new EntryName(directory, name));
        }

        entries.ForEach(entry => Compare(entry, opened, isRecursive));
        if (isRecursive)
        {
            directory.ForgetFilesIfUnchanged();
        }
    }

    private void CompareItself(TrackedDirectory directory, OpenDirectory opened)
    {
        if (!FileStatus.TryRead(opened.Handle, new FileName("."), out var status, isUncached: true))
        {
            _found.Add(directory.Itself);
            return;
        }

        var isSame = directory.Metadata is null
            ? volume.Baseline.Contains(directory.Itself.KeyOf(status))
            : directory.Stamp == status.Stamp;
        if (!isSame)
        {
            if (directory.Metadata is null || !volume.HasIgnoredEntries(directory))
            {
                _found.Add(directory.Itself);
            }

            directory.Metadata = MetadataReader.Read(opened, ".", status);
        }

        directory.Stamp = status.Stamp;
    }

    private void Compare(EntryName entry, OpenDirectory parent, bool isRecursive)
    {
        limits.Check();
        if (!volume.Includes(entry) || !TrackedVolume.TryReadStatus(entry, parent, out var status))
        {
            _found.Remove(entry);
        }
        else if (status.IsDirectory)
        {
            CompareDirectory(entry, parent, status.Inode, isRecursive);
        }
        else
        {
            new FileComparison(volume, mapped, limits, _found).Run(entry, parent, status);
        }
    }

    private void CompareDirectory(EntryName entry, OpenDirectory parent, long inode, bool isRecursive)
    {
        if (entry.Path.Length > FileWalk.MaxPathBytes)
        {
            throw new RequestFailedException(FailureKind.Other, "its directories are nested too deeply");
        }

        var directory = entry.Directory.Subdirectories.GetValueOrDefault(entry.Name);
        if (directory?.Inode != inode)
        {
            _found.Remove(entry);
            directory = entry.Directory.Subdirectories[entry.Name] = new TrackedDirectory(entry, inode);
        }
        else if (!isRecursive)
        {
            return;
        }

        using var opened = directory.OpenIn(parent);
        if (opened is null)
        {
            // It was replaced just now.
            _found.Remove(entry);
            volume.Polled.Add(entry);
            return;
        }

        Walk(directory, opened, isRecursive: true);
    }
}
