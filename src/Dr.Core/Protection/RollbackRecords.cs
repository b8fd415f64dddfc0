using System.Text.Json;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Protection;

/// <summary>
/// The files <c>RUN.rollback.json</c> beside the folders of runs. The service may read them, unlike those folders. While a process works
/// on a run, it locks <c>RUN.rollback.lock</c>.
/// </summary>
public sealed class RollbackRecords(string runs)
{
    private const string Suffix = ".rollback.json";

    private const UnixFileMode Readable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static RollbackRecords In(string state) => new(Path.Combine(state, "runs"));

    /// <returns>Newest first. A run whose folder was deleted is left out, and so is one that cannot be read.</returns>
    public List<RollbackRecord> List(ClusterName cluster)
    {
        var files = Try(() => Directory.GetFiles(runs, $"*{Suffix}")) ?? [];
        var all = files
            .Where(file => Directory.Exists(file[..^Suffix.Length]))
            .Select(file => Try(() => ReadCurrent(file)))
            .OfType<RollbackRecord>()
            .Where(record => record.Cluster == cluster)
            .OrderByDescending(record => record.StartedAt)
            .ToList();
        return all.ConvertAll(record => record.Among(all));
    }

    /// <summary>Null if the run has none.</summary>
    public RollbackRecord? Find(RunId run) => Try(() => Read(FileOf(run)));

    /// <summary>Null if another process has the lock, even if only to test it.</summary>
    public IDisposable? TryLock(RunId run) =>
        Try(() =>
        {
            var file = new FileStream(LockOf(FileOf(run)), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            File.SetUnixFileMode(file.SafeFileHandle, Readable);
            return file;
        });

    /// <summary>A failure is ignored, because it must not stop a rollback.</summary>
    public void Write(RollbackRecord record) =>
        Try(() =>
        {
            var unfinished = $"{FileOf(record.Run)}.part";
            File.Delete(unfinished);
            using (var file = new FileStream(unfinished, FileMode.CreateNew, FileAccess.Write))
            {
                File.SetUnixFileMode(file.SafeFileHandle, Readable);
                file.Write(DrJson.ToBytes(record));
                file.Flush(flushToDisk: true);
            }

            File.Move(unfinished, FileOf(record.Run), overwrite: true);
            return record;
        });

    private static string LockOf(string file) => Path.ChangeExtension(file, "lock");

    private static RollbackRecord? Read(string file) =>
        JsonSerializer.Deserialize<RollbackRecord>(File.ReadAllBytes(file), DrJson.Options);

    private static RollbackRecord? ReadCurrent(string file)
    {
        using var unused = Try(() => File.OpenRead(LockOf(file)));
        var record = Read(file);
        return record is { State: RollbackState.Running } && unused is not null
            ? record with
            {
                State = RollbackState.Killed,
            }
            : record;
    }

    private static T? Try<T>(Func<T?> access)
        where T : class
    {
        try
        {
            return access();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private string FileOf(RunId run) => Path.Combine(runs, $"{run}{Suffix}");
}
