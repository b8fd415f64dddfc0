using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Pipelines.Age;
using Dr.Pipelines.Zstd;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>
/// Keeps what a run replaces as files in the run's folder, because the store may not have it. They are encrypted like the point. If the
/// run restores a plain file, it has no recipient, and they are plain too. Safe for concurrent use.
/// </summary>
public sealed class ReplacedData(RestoreSetup setup, RunId run, RestoreSource source, string part)
{
    private readonly IReadOnlyList<Recipient> _recipients = source is RestoreSource.FromPoint point
        ? [.. (point.Base ?? point).Point.Manifest.Contents.Recipients.Select(Recipient.Parse)]
        : [];

    private string Folder => Path.Combine(setup.RunsFolder, $"{run}", "replaced", part);

    private bool IsEncrypted => _recipients.Count > 0;

    /// <summary>Returns when the file is on the disk. A file of an earlier attempt is never replaced.</summary>
    /// <param name="name">The segments of its path, in any characters.</param>
    /// <exception cref="DrException">It cannot be written.</exception>
    public async Task KeepAsync(IReadOnlyList<string> name, Func<Stream, Task> write)
    {
        var path =
            Path.Combine([Folder, .. name.Select(segment => segment.Replace("/", "%2F", StringComparison.Ordinal))])
            + (IsEncrypted ? ".zst.age" : ".zst");
        try
        {
            if (!File.Exists(path))
            {
                await WriteAsync(path, write);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot keep the data that is to be replaced in {path}: {exception.Message}",
                "free space there; that data is unchanged",
                exception
            );
        }
    }

    /// <summary>The notice that says where the files are; none if nothing was replaced.</summary>
    public IEnumerable<Finding> Report(string code, string what) =>
        Directory.Exists(Folder)
            ?
            [
                new(
                    Severity.Notice,
                    code,
                    part,
                    $"{what} are kept in {Folder}",
                    $"read one with `{(IsEncrypted ? "age -d -i IDENTITY FILE | zstd -d" : "zstd -dc FILE")}`, and delete the folder when you no longer need it"
                ),
            ]
            : [];

    private async Task WriteAsync(string path, Func<Stream, Task> write)
    {
        var folder = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
        var partial = $"{path}.part";
        try
        {
            await using (var file = LocalFiles.Create(partial))
            await using (var encrypted = IsEncrypted ? AgeStage.ForSealing(_recipients, setup.Random).Seal(file) : null)
            await using (var plain = new ZstdStage().Seal(encrypted ?? file))
            {
                await write(plain);
            }

            using (var written = File.OpenHandle(partial, access: FileAccess.Write))
            {
                RandomAccess.FlushToDisk(written);
            }

            File.Move(partial, path);
            LocalFiles.SyncFolder(folder);
        }
        finally
        {
            File.Delete(partial);
        }
    }
}
