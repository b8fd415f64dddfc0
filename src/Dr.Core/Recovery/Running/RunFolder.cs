using System.Text;
using System.Text.Json;
using Dr.Errors;
using Dr.Json;

namespace Dr.Recovery.Running;

/// <summary>Where a run keeps plan, journal, report and the staged file: one folder per run. It holds plain data of the cluster while it runs.</summary>
public sealed record RunFolder(string Path)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public string PlanFile => System.IO.Path.Combine(Path, "plan.json");

    public string JournalFile => System.IO.Path.Combine(Path, "journal.jsonl");

    public string ReportFile => System.IO.Path.Combine(Path, "report.json");

    /// <summary>When this machine started the run or took it over.</summary>
    public DateTimeOffset Since => new(File.GetLastWriteTimeUtc(PlanFile), TimeSpan.Zero);

    private string UnfinishedPlan => $"{PlanFile}.part";

    /// <summary>Begins a run: the plan is on the disk before anything is done.</summary>
    /// <exception cref="DrException">The folder cannot be made.</exception>
    public static RunFolder Create(string runs, RestorePlan plan) => Create(runs, plan, []);

    /// <summary>Makes the folder of a run that another machine began.</summary>
    /// <exception cref="DrException">The folder cannot be made.</exception>
    public static RunFolder Adopt(string runs, RunCopy copy) => Create(runs, copy.Plan, copy.ForAnotherMachine());

    private static RunFolder Create(string runs, RestorePlan plan, IEnumerable<string> journal)
    {
        var folder = Of(runs, plan.Run);
        try
        {
            if (File.Exists(folder.PlanFile))
            {
                throw new IOException("the run already exists");
            }

            Directory.CreateDirectory(folder.Path, OwnerOnly);
            // A folder with a plan counts as a run and relies on its journal, so the plan is written last and atomically.
            Write(folder.JournalFile, Encoding.UTF8.GetBytes(string.Concat(journal.Select(line => $"{line}\n"))));
            Write(folder.UnfinishedPlan, DrJson.ToBytes(plan));
            File.Move(folder.UnfinishedPlan, folder.PlanFile);
            return folder;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write the run's journal in {folder.Path}: {exception.Message}",
                "set `state` in dr.yaml to a writable folder with enough free space for the snapshot",
                exception
            );
        }
    }

    /// <summary>Replaces the plan, keeping the time at which this machine got the run.</summary>
    public void Exchange(RestorePlan plan)
    {
        var since = Since;
        Write(UnfinishedPlan, DrJson.ToBytes(plan));
        File.SetLastWriteTimeUtc(UnfinishedPlan, since.UtcDateTime);
        File.Move(UnfinishedPlan, PlanFile, overwrite: true);
    }

    /// <summary>Finished runs, newest first, at most twenty. Skips unreadable runs of other releases.</summary>
    public static IReadOnlyList<PastRun> Past(string runs) =>
        Directory.Exists(runs)
            ?
            [
                .. new DirectoryInfo(runs)
                    .GetDirectories()
                    .OrderByDescending(folder => folder.Name, StringComparer.Ordinal)
                    .Select(folder => new RunFolder(folder.FullName).FindPast())
                    .OfType<PastRun>()
                    .Take(20),
            ]
            : [];

    public static bool Exists(string runs, RunId run) => File.Exists(Of(runs, run).PlanFile);

    /// <exception cref="DrException">There is no such run (<see cref="ErrorCode.Usage"/>), or its plan cannot be read.</exception>
    public static (RunFolder Folder, RestorePlan Plan) Find(string runs, RunId run)
    {
        var folder = Of(runs, run);
        return File.Exists(folder.PlanFile)
            ? (
                folder,
                DocumentFormat.Parse<RestorePlan>(
                    File.ReadAllBytes(folder.PlanFile),
                    RestorePlan.FormatName,
                    folder.PlanFile
                )
            )
            : throw new DrException(
                ErrorCode.Usage,
                $"there is no run {run} in {runs}",
                "the failed run printed its id; to resume a run that another machine started, add --inventory FILE"
            );
    }

    private static void Write(string path, byte[] content)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write);
        file.Write(content);
        file.Flush(flushToDisk: true);
    }

    private static RunFolder Of(string runs, RunId run) => new(System.IO.Path.Combine(runs, run.ToString()));

    /// <returns>Null unless the run has finished, and this release can read it.</returns>
    public PastRun? FindPast()
    {
        try
        {
            return File.Exists(ReportFile)
                ? new PastRun(
                    JsonSerializer.Deserialize<RestorePlan>(File.ReadAllBytes(PlanFile), DrJson.Options)!,
                    JsonSerializer.Deserialize<RestoreReport>(File.ReadAllBytes(ReportFile), DrJson.Options)!
                )
                : null;
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public Journal OpenJournal(RunId run) => Journal.Open(JournalFile, run);

    public void Write(RestoreReport report) => File.WriteAllBytes(ReportFile, DrJson.ToBytes(report));
}
