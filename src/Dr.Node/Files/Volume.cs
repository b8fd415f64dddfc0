using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>The open root of a volume, and its last baseline.</summary>
internal sealed class Volume : IDisposable
{
    private readonly List<int> _mountIds;

    /// <param name="mountIds">The mounts that must remain.</param>
    private Volume(OpenDirectory root, string path, List<int> mountIds)
    {
        Root = root;
        Path = path;
        Identity = IdentityOf(root);
        _mountIds = mountIds;
    }

    public OpenDirectory Root { get; }

    /// <summary>Without links.</summary>
    public string Path { get; }

    /// <inheritdoc cref="VolumeOpened.Identity"/>
    public string Identity { get; }

    /// <summary>Null until a listing has recorded one.</summary>
    public Baseline? Baseline { get; private set; }

    public static Volume Open(OpenVolume request)
    {
        var volume = request.IsMount ? OpenMount(request.Path) : OpenNodeDirectory(request.Path);
        if (request.Identity is not null && request.Identity != volume.Identity)
        {
            volume.Dispose();
            throw NotMounted(request.Path);
        }

        return volume;
    }

    public FilesListed List(ListFiles request, Action<ListingProgress> report, CancellationToken cancellationToken)
    {
        var listing = new FileListing(request, Baseline, report) { Baseline = request.IsBaseline ? new() : null };
        var result = listing.Run(Root, cancellationToken);
        Baseline = listing.Baseline ?? Baseline;
        return result;
    }

    /// <inheritdoc cref="SettleFiles"/>
    public void Settle(SettleFiles request, CancellationToken cancellationToken)
    {
        Thread.Sleep(FileStatus.Of(Root.Handle).Tick);
        var mapped = MappedFiles.Read();
        if (mapped.IsEmpty)
        {
            return;
        }

        foreach (var entry in new FileWalk(Root, request.Skipped).Run(cancellationToken))
        {
            // The next listing reports a file for which this fails.
            _ = mapped.Flush(entry.Parent!, entry.Name, entry.Status);
        }
    }

    public FilesFound Find(IEnumerable<string> paths)
    {
        var sizes = new Dictionary<string, long>();
        foreach (var path in paths)
        {
            if (FindSize(path) is { } size)
            {
                sizes[path] = size;
            }
        }

        return new FilesFound(sizes);
    }

    /// <summary>
    /// The listings read the open root, and restic reads its path. A lazy unmount or a rename succeeds while the root is open, and restic
    /// would then have read another directory.
    /// </summary>
    public void RequireInPlace()
    {
        var mounted = MountTable.Read("self").Select(mount => mount.Id);
        if (_mountIds.Except(mounted).Any() || FindIdentityAt(Path) != Identity)
        {
            throw NotMounted(Path);
        }
    }

    public void Dispose() => Root.Dispose();

    private static Volume OpenNodeDirectory(string path)
    {
        var root = OpenDirectory.Open(path);
        if (root.RealPath == "/")
        {
            root.Dispose();
            throw new RequestFailedException(FailureKind.NotFound, $"{path} is the root directory");
        }

        var real = root.RealPath;
        var inside = MountTable
            .Read("self")
            .Where(mount => mount.Point.StartsWith($"{real}/", StringComparison.Ordinal));
        return new Volume(root, real, [.. inside.Select(mount => mount.Id)]);
    }

    private static Volume OpenMount(string path)
    {
        var mountId = MountIdAt(path) ?? throw NotMounted(path);
        var root = OpenDirectory.Open(path);
        if (root.MountId != mountId)
        {
            root.Dispose();
            throw NotMounted(path);
        }

        return new Volume(root, path, [mountId]);
    }

    private static string IdentityOf(OpenDirectory directory)
    {
        var status = FileStatus.Of(directory.Handle);
        return $"{status.Device}:{status.Inode}";
    }

    private static string? FindIdentityAt(string path)
    {
        try
        {
            using var directory = OpenDirectory.Open(path);
            return IdentityOf(directory);
        }
        catch (RequestFailedException)
        {
            return null;
        }
    }

    // Of several mounts at one path, the last hides the others.
    private static int? MountIdAt(string path) => MountTable.Read("self").FindLast(mount => mount.Point == path)?.Id;

    private static RequestFailedException NotMounted(string path) =>
        new(FailureKind.NotMounted, $"{path} is not mounted, or is another directory now");

    private long? FindSize(string path)
    {
        try
        {
            using var parent = Root.OpenBelow(System.IO.Path.GetDirectoryName(path) ?? "");
            var name = OpenDirectory.NameOf(System.IO.Path.GetFileName(path));
            return FileStatus.TryRead(parent.Handle, name, out var status) ? status.Size : null;
        }
        catch (RequestFailedException exception)
            when (exception.Kind is FailureKind.NotFound or FailureKind.AccessDenied)
        {
            return null;
        }
    }
}
