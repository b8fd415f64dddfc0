namespace Dr.Infrastructure.FileSystem;

/// <summary>Recognizes a directory on a network file system. It never accesses one, because that may hang.</summary>
public static class NetworkMounts
{
    // As in the kernel.
    private const int MaxLinks = 40;

    // autofs stands for a share that is not mounted at the moment. The last two are directories of a virtual machine's host.
    private static readonly HashSet<string> s_types =
    [
        "nfs",
        "nfs4",
        "cifs",
        "smb3",
        "ceph",
        "lustre",
        "gpfs",
        "beegfs",
        "afs",
        "autofs",
        "fuse.ceph-fuse",
        "fuse.glusterfs",
        "fuse.sshfs",
        "fuse.rclone",
        "fuse.s3fs",
        "fuse.gcsfuse",
        "fuse.juicefs",
        "9p",
        "virtiofs",
    ];

    /// <param name="mountTable">The lines of <c>mountinfo</c>.</param>
    public static bool Contain(string directory, IEnumerable<string> mountTable)
    {
        // A later mount hides an earlier one at the same place.
        var types = new Dictionary<string, string>();
        foreach (var fields in mountTable.Select(line => line.Split(' ')))
        {
            types[FileSystemRoot.Unescape(fields[4])] = fields[Array.IndexOf(fields, "-") + 1];
        }

        return Contain(Path.GetFullPath(directory), types, MaxLinks);
    }

    private static bool Contain(string directory, Dictionary<string, string> types, int linksLeft)
    {
        var path = "/";
        var isRemote = s_types.Contains(types.GetValueOrDefault(path, ""));
        var names = directory.Split('/', StringSplitOptions.RemoveEmptyEntries);
        for (var index = 0; index < names.Length; index++)
        {
            var parent = path;
            path = Path.Join(parent, names[index]);
            if (types.TryGetValue(path, out var type))
            {
                isRemote = s_types.Contains(type);
            }
            else if (!isRemote && linksLeft > 0 && new FileInfo(path).LinkTarget is { } target)
            {
                return Contain(
                    Path.Join([Path.GetFullPath(target, parent), .. names[(index + 1)..]]),
                    types,
                    linksLeft - 1
                );
            }
        }

        return isRemote;
    }
}
