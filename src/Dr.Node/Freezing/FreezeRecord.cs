using Dr.Node.Protocol;

namespace Dr.Node.Freezing;

/// <summary>
/// A file that names the groups of a freeze, in case its session and its guard are killed together. The session locks it, and the kernel
/// releases that lock however the session ends.
/// </summary>
internal sealed class FreezeRecord : IDisposable
{
    // A reboot empties /run, and also ends every freeze.
    private const string Folder = "/run/dr-node";
    private const string Frozen = ".frozen";
    private const string Thawed = ".thawed";

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly FileStream _lock;

    /// <param name="owner">See <see cref="FreezeContainers.Owner"/>.</param>
    public FreezeRecord(string owner, IEnumerable<FreezerGroup> groups)
    {
        Directory.CreateDirectory(Folder, Private);
        var name = $"{Folder}/{owner}.{Environment.ProcessId}-{Environment.TickCount64}";
        _lock = new FileStream(name, FileMode.CreateNew, FileAccess.Write, FileShare.None);
        using (var writer = new StreamWriter(_lock, leaveOpen: true))
        {
            writer.Write(string.Join('\n', groups.Select(group => group.Path)));
        }

        // Other sessions must never see it unlocked.
        Path = name + Frozen;
        File.Move(name, Path);
    }

    public string Path { get; }

    /// <summary>Ends the freezes whose sessions are gone, and keeps their records for <see cref="TakeThawed"/>.</summary>
    public static void ThawAbandoned()
    {
        foreach (var path in Find($"*{Frozen}"))
        {
            try
            {
                ThawIfAbandoned(path);
            }
            catch (IOException)
            {
                // Its session still runs, or has just ended.
            }
        }
    }

    /// <summary>Removes the records of an owner's abandoned freezes.</summary>
    public static AbandonedFreezes TakeThawed(string owner)
    {
        var records = Find($"{owner}.*{Thawed}");
        var times = Array.ConvertAll(records, path => new DateTimeOffset(File.GetLastWriteTimeUtc(path)));
        Array.ForEach(records, File.Delete);
        return new AbandonedFreezes(times);
    }

    public void Dispose()
    {
        File.Delete(Path);
        _lock.Dispose();
    }

    // Only root can freeze containers.
    private static string[] Find(string pattern) =>
        Environment.IsPrivilegedProcess && Directory.Exists(Folder) ? Directory.GetFiles(Folder, pattern) : [];

    private static void ThawIfAbandoned(string path)
    {
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None));
        var groups = reader.ReadToEnd().Split('\n').Select(group => new FreezerGroup(group));
        var frozen = groups.Where(group => Directory.Exists(group.Path) && !group.IsThawed).ToList();
        frozen.ForEach(group => group.Thaw());
        if (frozen.Count > 0)
        {
            File.Move(path, System.IO.Path.ChangeExtension(path, Thawed));
        }
        else
        {
            File.Delete(path);
        }
    }
}
