using System.Text;
using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Converging;

/// <summary>An entry that is not a directory.</summary>
/// <param name="Metadata">Null if it is as in the baseline.</param>
/// <param name="Content">Null unless it is a regular file that has changed.</param>
internal sealed record TrackedFile(
    ulong Stamp,
    ulong StampWithoutLinks,
    long Inode,
    bool IsRegular,
    EntryMetadata? Metadata,
    AsideFile? Content
)
{
    public static TrackedFile Of(in FileStatus status, EntryMetadata? metadata, AsideFile? content) =>
        new(status.Stamp, status.StampWithoutLinks, status.Inode, status.IsRegularFile, metadata, content);
}

/// <param name="Name">Raw; empty for the directory itself.</param>
internal readonly record struct EntryName(TrackedDirectory Directory, string Name)
{
    /// <summary>Raw, and relative to the volume.</summary>
    public string Path => Name.Length == 0 ? Directory.Prefix.TrimEnd('/') : Directory.Prefix + Name;

    public TrackedFile? File => Directory.IsGone ? null : Directory.Files?.GetValueOrDefault(Name);

    public ulong KeyOf(in FileStatus status) => Baseline.KeyOf(Encoding.Latin1.GetBytes(Path), status);
}

/// <summary>A directory of a tracked volume, as the last round has seen it.</summary>
/// <param name="place">Null for the root.</param>
internal sealed class TrackedDirectory(EntryName? place, long inode)
{
    private int _filesOfBaseline;

    public EntryName? Place { get; } = place;

    public EntryName Itself => new(this, "");

    /// <summary>Begins the paths of its entries.</summary>
    public string Prefix { get; } = place is { } name ? $"{name.Path}/" : "";

    public long Inode => inode;

    public ulong Stamp { get; set; }

    /// <summary>Null while it is as in the baseline.</summary>
    public EntryMetadata? Metadata { get; set; }

    public bool IsWatched { get; set; }

    /// <summary>Whether a listing or an event has shown an entry that is left out.</summary>
    public bool HasSkippedEntries { get; set; }

    public bool IsGone { get; private set; }

    public Dictionary<string, TrackedDirectory> Subdirectories { get; } = [];

    /// <summary>Null while the directory and all of them are as in the baseline, so that memory grows only with the changes.</summary>
    public Dictionary<string, TrackedFile>? Files { get; set; }

    public int RegularFiles => Files?.Values.Count(file => file.IsRegular) ?? _filesOfBaseline;

    /// <summary>It and all directories below it, each before those inside it.</summary>
    public IEnumerable<TrackedDirectory> Tree()
    {
        var waiting = new Stack<TrackedDirectory>([this]);
        while (waiting.TryPop(out var directory))
        {
            yield return directory;
            foreach (var inner in directory.Subdirectories.Values)
            {
                waiting.Push(inner);
            }
        }
    }

    /// <returns>Null if its path no longer leads to it.</returns>
    public OpenDirectory? Open(OpenDirectory root)
    {
        if (Place is not { } name)
        {
            return root.OpenBelow("");
        }

        using var parent = name.Directory.Open(root);
        return parent is null ? null : OpenIn(parent);
    }

    /// <inheritdoc cref="Open"/>
    public OpenDirectory? OpenIn(OpenDirectory parent)
    {
        OpenDirectory? opened = null;
        try
        {
            opened = parent.OpenChild(FileName.FromRaw(Place!.Value.Name));
            if (FileStatus.Of(opened.Handle).Inode == inode)
            {
                return opened;
            }
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.NotFound)
        {
            // It was moved or deleted.
        }

        opened?.Dispose();
        return null;
    }

    public void ForgetFilesIfUnchanged()
    {
        if (Metadata is null && Files!.Values.All(file => file.Metadata is null))
        {
            _filesOfBaseline = RegularFiles;
            Files = null;
        }
    }

    /// <returns>Whether it had such an entry.</returns>
    public bool Remove(string name)
    {
        if (Subdirectories.Remove(name, out var directory))
        {
            directory.Discard();
            return true;
        }

        var isRemoved = Files!.Remove(name, out var file);
        file?.Content?.Dispose();
        return isRemoved;
    }

    /// <summary>Deletes all copies in it and below it.</summary>
    public void Discard()
    {
        foreach (var directory in Tree().ToList())
        {
            foreach (var (_, file) in directory.Files ?? [])
            {
                file.Content?.Dispose();
            }

            directory.IsGone = true;
            directory.Files = null;
            directory.Subdirectories.Clear();
        }
    }

    public ChangedDirectory ToMessage()
    {
        var kept = Subdirectories
            .Where(pair => pair.Value.Metadata is null)
            .ToDictionary(pair => pair.Key, pair => pair.Value.Inode);
        var changed = new List<ChangedFile>();
        foreach (var (name, file) in Files!)
        {
            if (file.Metadata is null)
            {
                kept[name] = file.Inode;
            }
            else
            {
                changed.Add(ToMessage(name, file.Metadata, file.Content));
            }
        }

        return new(
            Itself.Path,
            Metadata,
            kept,
            [.. Subdirectories.Keys.Where(name => !kept.ContainsKey(name))],
            changed
        );
    }

    private static ChangedFile ToMessage(string name, EntryMetadata metadata, AsideFile? content)
    {
        if (content is null)
        {
            return new(name, metadata, null, null);
        }

        var current = metadata with
        {
            Size = content.Copy.Length,
            ModifiedSeconds = content.Modified.Seconds,
            ModifiedNanoseconds = content.Modified.Nanoseconds,
        };
        return new(name, current, content.Copy.Name, content.Copy.Reader);
    }
}
