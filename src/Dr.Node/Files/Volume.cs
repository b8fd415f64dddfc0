using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>The open root of a volume, and its last baseline.</summary>
internal sealed class Volume : IDisposable
{
    private readonly int? _mountId;
    private Baseline? _baseline;

    private Volume(OpenDirectory root, string path, int? mountId)
    {
        Root = root;
        Path = path;
        _mountId = mountId;
    }

    public OpenDirectory Root { get; }

    /// <summary>Without links.</summary>
    public string Path { get; }

    public static Volume Open(OpenVolume request) =>
        request.IsMount ? OpenMount(request.Path) : OpenNodeDirectory(request.Path);

    /// <param name="workDirectory">Holds the baseline; null if the session has none.</param>
    public FilesListed List(
        ListFiles request,
        string? workDirectory,
        Action<ListingProgress> report,
        CancellationToken cancellationToken
    )
    {
        using var earlier = _baseline;
        _baseline = null;
        var listing = new FileListing(request, earlier, report)
        {
            Baseline = request.IsBaseline ? TryCreateBaseline(workDirectory) : null,
        };
        var result = listing.Run(Root, cancellationToken);
        _baseline = listing.Baseline;
        return result;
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

    /// <summary>A lazy unmount succeeds while the volume is open. restic would then have read the empty directory below the mount.</summary>
    public void RequireMounted()
    {
        if (_mountId is not null && MountIdAt(Path) != _mountId)
        {
            throw NotMounted(Path);
        }
    }

    public void Dispose()
    {
        Root.Dispose();
        _baseline?.Dispose();
    }

    private static Volume OpenNodeDirectory(string path)
    {
        var root = OpenDirectory.Open(path);
        if (root.RealPath == "/")
        {
            root.Dispose();
            throw new RequestFailedException(FailureKind.NotFound, $"{path} is the root directory");
        }

        return new Volume(root, root.RealPath, null);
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

        return new Volume(root, path, mountId);
    }

    // Of several mounts at one path, the last hides the others.
    private static int? MountIdAt(string path) => MountTable.Read("self").FindLast(mount => mount.Point == path)?.Id;

    private static RequestFailedException NotMounted(string path) =>
        new(FailureKind.NotMounted, $"{path} is not mounted");

    private static Baseline? TryCreateBaseline(string? workDirectory)
    {
        try
        {
            return workDirectory is null ? null : new Baseline(workDirectory);
        }
        catch (IOException)
        {
            // The disk is full, which costs only the comparison.
            return null;
        }
    }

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
