using System.Runtime.InteropServices;

namespace Dr.Infrastructure.Tests.FileSystem;

/// <summary>Runs an action as a user who owns no files. This affects only file access, and only one thread (setfsuid(2)).</summary>
internal static class OtherUser
{
    public const uint UnprivilegedUser = 65534;

    public static void Run(Action action)
    {
        Exception? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                _ = SetFileSystemGroup(UnprivilegedUser);
                _ = SetFileSystemUser(UnprivilegedUser);
                Assert.Equal((int)UnprivilegedUser, SetFileSystemUser(UnprivilegedUser));
                action();
            }
            catch (Exception error)
            {
                failure = error;
            }
        });
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetFileSystemUser(uint user);

    [DllImport("libc", EntryPoint = "setfsgid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetFileSystemGroup(uint group);
}
