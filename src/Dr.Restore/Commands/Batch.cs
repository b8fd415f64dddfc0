using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Restore.Commands;

/// <summary>A restore of all applications, as its folder among the runs has it. Each application has a run of its own.</summary>
/// <param name="Applications">In the order in which they are restored.</param>
internal sealed record Batch(RunId Run, ApplicationRequest Request, IReadOnlyList<BatchEntry> Applications)
{
    private const string FormatName = "dr-restore-batch";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    /// <returns>Null if the id is not that of a batch.</returns>
    public static Batch? Find(string runs, RunId run) =>
        FileOf(runs, run) is var file && File.Exists(file)
            ? DocumentFormat.Parse<Batch>(File.ReadAllBytes(file), FormatName, file)
            : null;

    public Batch With(string application, RunId run) =>
        this with
        {
            Applications =
            [
                .. Applications.Select(entry => entry.Name == application ? entry with { Run = run } : entry),
            ],
        };

    /// <exception cref="DrException">The file cannot be written.</exception>
    public Batch Save(string runs)
    {
        var file = FileOf(runs, Run);
        try
        {
            Directory.CreateDirectory(
                Path.GetDirectoryName(file)!,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
            using (var partial = LocalFiles.Create($"{file}.part"))
            {
                partial.Write(DrJson.ToBytes(this));
                partial.Flush(flushToDisk: true);
            }

            File.Move($"{file}.part", file, overwrite: true);
            return this;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write {file}: {exception.Message}",
                "set `state` in dr.yaml to a writable folder",
                exception
            );
        }
    }

    private static string FileOf(string runs, RunId run) => Path.Combine(runs, $"{run}", "batch.json");
}

/// <param name="Bytes">Of its files.</param>
internal sealed record BatchEntry(string Name, long Bytes)
{
    /// <summary>Null unless the application is left as it is.</summary>
    public RestoreItem? Skipped { get; init; }

    /// <summary>Null until it has one.</summary>
    public RunId? Run { get; init; }
}
