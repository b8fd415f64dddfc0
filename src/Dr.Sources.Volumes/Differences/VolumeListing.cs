using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Dr.Sources.Volumes.Differences;

/// <summary>The types, sizes and times of the entries that a volume has now. It keeps only digests of their paths.</summary>
internal sealed class VolumeListing
{
    private const string LostAndFound = "lost+found";

    private readonly Dictionary<UInt128, ListedEntry> _entries = [];
    private int _lost;

    /// <summary>Directories do not count, because a kubelet creates one for each <c>subPath</c>.</summary>
    public long Files { get; private set; }

    public bool HasData => Files > 0;

    /// <summary>Of its files, without their holes.</summary>
    public long Bytes { get; private set; }

    /// <summary>No snapshot has them.</summary>
    public List<string> Sockets { get; } = [];

    /// <param name="record">As find prints <c>%y %s %S %n %T@ %P</c>, with one character for each byte.</param>
    public void Add(string record)
    {
        var fields = record.Split(' ', 6);
        var type = fields[0][0];
        var path = fields[5];
        if (type == 's')
        {
            Sockets.Add(path);
            return;
        }

        var size = type == 'f' ? long.Parse(fields[1], CultureInfo.InvariantCulture) : 0;
        var time = fields[4].Split('.');
        var modified = (
            long.Parse(time[0], CultureInfo.InvariantCulture),
            int.Parse(time[1][..9], CultureInfo.InvariantCulture)
        );
        _entries[KeyOf(path)] = new(type, size, type == 'd' ? default : modified);
        _lost += IsLost(path) ? 1 : 0;
        Files += type == 'd' || IsLost(path) ? 0 : 1;
        if (size > 0)
        {
            var density = Math.Min(1, double.Parse(fields[2], CultureInfo.InvariantCulture));
            Bytes += (long)(size * density / Math.Max(1, long.Parse(fields[3], CultureInfo.InvariantCulture)));
        }
    }

    /// <summary>Whether it still has the entries of a snapshot, and no others.</summary>
    /// <param name="mayLack">It need not have all of them.</param>
    public async Task<bool> MatchesAsync(
        SnapshotTrees trees,
        TreeEntry root,
        bool mayLack,
        CancellationToken cancellationToken
    )
    {
        var count = 0;
        await foreach (var (path, entry) in trees.WalkAsync(root, cancellationToken))
        {
            if (Find(path) == ListedEntry.Of(entry))
            {
                count++;
            }
            else if (!mayLack)
            {
                return false;
            }
        }

        return count == _entries.Count;
    }

    /// <summary>The same for restored files, whose file system may round times and have its own <c>lost+found</c>.</summary>
    public async Task<bool> IsRestoreOfAsync(SnapshotTrees trees, TreeEntry root, CancellationToken cancellationToken)
    {
        var count = 0;
        await foreach (var (path, entry) in trees.WalkAsync(root, cancellationToken).Where(each => !IsLost(each.Path)))
        {
            if (Find(path)?.IsRestoreOf(ListedEntry.Of(entry)) != true)
            {
                return false;
            }

            count++;
        }

        return count == _entries.Count - _lost;
    }

    /// <summary>Compares it with the snapshot to restore, by sizes and times. That is only good enough for a plan.</summary>
    public async Task<VolumeEstimate> EstimateAsync(
        SnapshotTrees trees,
        TreeEntry root,
        CancellationToken cancellationToken
    )
    {
        long wanted = 0;
        long different = 0;
        var inodes = new HashSet<string>();
        await foreach (var (path, entry) in trees.WalkAsync(root, cancellationToken))
        {
            if (entry.Inode is null || inodes.Add(entry.Inode))
            {
                var bytes = entry.Size - entry.HoleBytes;
                wanted += bytes;
                different += Find(path) == ListedEntry.Of(entry) ? 0 : bytes;
            }
        }

        return new(wanted, Bytes, different);
    }

    /// <summary>The present files from which a copy of a snapshot should start.</summary>
    public IAsyncEnumerable<string> FindReusableAsync(
        SnapshotTrees trees,
        TreeEntry root,
        CancellationToken cancellationToken
    ) =>
        trees
            .WalkAsync(root, cancellationToken)
            .Where(file =>
                VolumeDifference.CanBePatched(file.Entry)
                && Find(file.Path) is { Type: 'f', Size: > 0 } present
                && ChangedFile.IsWorthCopying(present.Size, file.Entry.Size)
            )
            .Select(file => file.Path);

    private static bool IsLost(string path) =>
        path == LostAndFound || path.StartsWith($"{LostAndFound}/", StringComparison.Ordinal);

    private static UInt128 KeyOf(string path) => XxHash128.HashToUInt128(Encoding.Latin1.GetBytes(path));

    private ListedEntry? Find(string path) => _entries.TryGetValue(KeyOf(path), out var entry) ? entry : null;

    /// <param name="Type">As find prints it.</param>
    /// <param name="Modified">Zero for a directory, because Dr's own directories change that.</param>
    private readonly record struct ListedEntry(char Type, long Size, (long Seconds, int Nanoseconds) Modified)
    {
        public bool IsRestoreOf(ListedEntry stored) =>
            (Type, Size) == (stored.Type, stored.Size)
            && (Type != 'f' || Math.Abs(Modified.Seconds - stored.Modified.Seconds) <= 2);

        public static ListedEntry Of(TreeEntry entry) =>
            entry.Type switch
            {
                "dir" => new('d', 0, default),
                "file" => new('f', entry.Size, entry.Modified),
                "symlink" => new('l', 0, entry.Modified),
                "fifo" => new('p', 0, entry.Modified),
                "chardev" => new('c', 0, entry.Modified),
                _ => new('b', 0, entry.Modified),
            };
    }
}

/// <summary>The bytes of files, without holes.</summary>
/// <param name="Different">Of the wanted files that the volume does not seem to have.</param>
internal sealed record VolumeEstimate(long Wanted, long Present, long Different);
