namespace Dr.Infrastructure.Confinement;

/// <summary>Lets another user reach folders below root's private directories, without opening those to anyone.</summary>
internal static class PrivateMounts
{
    private const int MountNamespace = 0x20000;
    private const nuint Bind = 0x1000;
    private const nuint Recursive = 0x4000;
    private const nuint Private = 0x40000;

    /// <summary>In a new mount namespace, replaces each such directory with one that has only the way to these folders.</summary>
    public static void Expose(IEnumerable<string> folders)
    {
        var hidden = folders
            .Distinct()
            .Where(folder => PrivateParentOf(folder) is not null)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (hidden.Count == 0)
        {
            return;
        }

        Kernel.Require(
            $"make {hidden[0]} accessible to user {ConfinedFolder.UnprivilegedId}",
            Kernel.Unshare(MountNamespace)
        );
        Kernel.Require("detach the mounts", Kernel.Mount("none", "/", null, Recursive | Private, null));
        _ = Kernel.SetFileMask(Convert.ToUInt32("022", 8));
        foreach (var (folder, descriptor) in hidden.ConvertAll(folder => (folder, Kernel.OpenPath(folder))))
        {
            if (PrivateParentOf(folder) is { } parent)
            {
                Kernel.Require($"cover {parent}", Kernel.Mount("tmpfs", parent, "tmpfs", 0, "mode=755"));
            }

            Directory.CreateDirectory(folder);
            Kernel.Require(
                $"mount {folder}",
                Kernel.Mount($"/proc/self/fd/{descriptor}", folder, null, Bind | Recursive, null)
            );
        }
    }

    // The outermost one.
    private static string? PrivateParentOf(string path) =>
        Path.GetDirectoryName(path) is not { } parent
            ? null
            : PrivateParentOf(parent)
                ?? (
                    Directory.Exists(parent) && !File.GetUnixFileMode(parent).HasFlag(UnixFileMode.OtherExecute)
                        ? parent
                        : null
                );
}
