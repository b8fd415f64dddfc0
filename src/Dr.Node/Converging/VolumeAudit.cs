using Dr.Node.Files;
using Dr.Node.Linux;

namespace Dr.Node.Converging;

/// <summary>
/// Checks what the quick comparisons have assumed: that growing files have kept their start, that no further file is mapped, and that
/// each change has caused an event. The application writes meanwhile.
/// </summary>
internal sealed class VolumeAudit(
    TrackedVolume volume,
    DirectoryWatcher watcher,
    MappedFiles mapped,
    AsideLimits limits
)
{
    // An event follows its change.
    private static readonly TimeSpan s_eventDelay = TimeSpan.FromMilliseconds(20);

    private readonly Differences _found = new();
    private readonly List<EntryName> _different = [];

    // Those that are being checked, and those above them.
    private readonly HashSet<TrackedDirectory> _entered = [];
    private bool _checksWatched;

    public Differences Run()
    {
        CheckGrowingFiles();
        CheckMappedFiles();
        if (!volume.Root.IsWatched)
        {
            return _found;
        }

        // These come first, because a change until they are listed spoils the moment.
        if (!volume.HasListedUnwatched)
        {
            CheckDirectories(isWatched: false);
        }

        CheckDirectories(isWatched: true);

        return _found;
    }

    private static bool IsExplained(EntryName entry, Dictionary<EntryName, FileEvents> events) =>
        (events.GetValueOrDefault(entry) & ~FileEvents.ClosedByWriter) != FileEvents.None
        || WasReplaced(entry.Directory, events);

    private static bool WasReplaced(TrackedDirectory directory, Dictionary<EntryName, FileEvents> events) =>
        directory is { IsWatched: true, Place: { } place }
        && (
            (events.GetValueOrDefault(place) & FileEvents.NameChanged) != FileEvents.None
            || WasReplaced(place.Directory, events)
        );

    private void CheckGrowingFiles()
    {
        foreach (var entry in volume.GrowingFiles())
        {
            if (entry.File!.Content is { IsSmall: false } content && !content.RereadStart())
            {
                _found.Add(entry);
            }
        }
    }

    private void CheckMappedFiles()
    {
        var newlyMapped =
            from directory in volume.Root.Tree()
            from pair in directory.Files ?? []
            where
                pair.Value.Content is { IsSettled: true } or { Growing: not null } && mapped.Contains(pair.Value.Inode)
            select new EntryName(directory, pair.Key);
        foreach (var entry in newlyMapped)
        {
            entry.File!.Content!.EndGrowth();
            entry.File.Content.IsSettled = false;
            volume.Polled.Add(entry);
            _found.Add(entry);
        }
    }

    private void CheckDirectories(bool isWatched)
    {
        if (_found.HasChanges)
        {
            return;
        }

        _checksWatched = isWatched;
        _entered.Clear();
        foreach (var directory in volume.Root.Tree().Where(IsChecked))
        {
            var above = directory;
            while (above is not null && _entered.Add(above))
            {
                above = above.Place?.Directory;
            }
        }

        using var root = volume.Volume.Root.OpenBelow("");
        Walk(volume.Root, root);
        CheckEvents();
        _different.Clear();
    }

    // Each comparison reads all entries of a silent directory.
    private bool IsChecked(TrackedDirectory directory) =>
        directory.IsWatched ? _checksWatched : !_checksWatched && !volume.Silent.Contains(directory.Itself);

    private void Walk(TrackedDirectory directory, OpenDirectory opened)
    {
        if (!IsChecked(directory))
        {
            WalkSubdirectories(directory, opened);
            return;
        }

        foreach (var entry in volume.List(directory, opened))
        {
            limits.Check();
            if (TrackedVolume.TryReadStatus(entry, opened, out var status) && !IsAsTracked(entry, opened, status))
            {
                _different.Add(entry);
            }
        }

        if (!directory.IsWatched && FileStatus.Of(opened.Handle, isUncached: true).Stamp != directory.Stamp)
        {
            _different.Add(directory.Itself);
        }

        WalkSubdirectories(directory, opened);
    }

    private void WalkSubdirectories(TrackedDirectory directory, OpenDirectory opened)
    {
        foreach (var inner in directory.Subdirectories.Values.Where(_entered.Contains))
        {
            using var child = inner.OpenIn(opened);
            if (child is not null)
            {
                Walk(inner, child);
                continue;
            }

            _different.Add(inner.Place!.Value);
            _different.AddRange(
                inner.Tree().Where(moved => !moved.IsWatched && IsChecked(moved)).Select(moved => moved.Itself)
            );
        }
    }

    private bool IsAsTracked(EntryName entry, OpenDirectory parent, in FileStatus status)
    {
        if (status.IsDirectory)
        {
            return entry.Directory.Subdirectories.ContainsKey(entry.Name);
        }

        var changed = entry.File is { Metadata: not null } file ? file : null;
        var isSame = changed is null ? volume.Baseline.Contains(entry.KeyOf(status)) : changed.Stamp == status.Stamp;
        return (isSame || (entry.Directory.IsWatched && volume.Links.TryAccept(entry, status)))
            && (changed is not null || mapped.Flush(parent, FileName.FromRaw(entry.Name), status));
    }

    // A change with an event is later than the last comparison. For a change without one, the time is unknown.
    private void CheckEvents()
    {
        _different.RemoveAll(entry => volume.Polled.Contains(entry) || volume.Silent.Contains(entry));
        if (_different.Count == 0)
        {
            return;
        }

        Thread.Sleep(s_eventDelay);
        if (watcher.Peek(volume.Root) is not { } events)
        {
            _different.ForEach(_found.Add);
            return;
        }

        foreach (var entry in _different.Where(entry => !IsExplained(entry, events)))
        {
            volume.Silent.Add(entry.Directory.IsWatched ? entry : entry.Directory.Itself);
            volume.HasUnwatchedChanges |= !entry.Directory.IsWatched;
            _found.Add(entry);
        }
    }
}
