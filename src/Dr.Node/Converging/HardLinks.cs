using Dr.Node.Files;
using Dr.Node.Linux;

namespace Dr.Node.Converging;

/// <summary>Recognizes the files that have only gained or lost another name. That changes their ctime, and causes no event for them.</summary>
internal sealed class HardLinks
{
    private readonly Baseline _unchanged = new();
    private readonly Dictionary<EntryName, long> _relinked = [];

    /// <summary>Set after the first comparison, which has seen all files that are as in the baseline.</summary>
    public bool IsComplete { get; set; }

    public void RecordUnchanged(in FileStatus status)
    {
        if (!IsComplete)
        {
            _unchanged.Add(status.StampWithoutLinks);
        }
    }

    /// <summary>For an entry of a watched directory that differs from its tracked state.</summary>
    /// <returns>Whether it differs only in its ctime and its number of links.</returns>
    public bool TryAccept(EntryName entry, in FileStatus status)
    {
        var isSame = entry.File is { Metadata: not null } file
            ? file.StampWithoutLinks == status.StampWithoutLinks
            : _unchanged.Contains(status.StampWithoutLinks);
        if (isSame)
        {
            _relinked[entry] = status.Inode;
        }

        return isSame;
    }

    /// <summary>By raw path: the inodes of the accepted files whose new name was set aside.</summary>
    public Dictionary<string, long> OfChangedFiles(TrackedDirectory root)
    {
        var linked =
            from directory in root.Tree()
            from pair in directory.Files ?? []
            where pair.Value.Metadata?.Links > 1
            select pair.Value.Inode;
        var inodes = linked.ToHashSet();
        return _relinked
            .Where(pair => !pair.Key.Directory.IsGone && inodes.Contains(pair.Value))
            .ToDictionary(pair => pair.Key.Path, pair => pair.Value);
    }
}
