using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Application.InputFiles;
using Dr.Application.Recovery;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Decoding;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Restore.Views;
using Dr.Runs;

namespace Dr.Restore.Commands;

/// <summary>Assembles what a restore needs: its data source and its journal directory.</summary>
internal sealed class RestoreComposition(Invocation invocation) : IDisposable
{
    public const string ProgramName = "dr-restore";

    /// <summary>Opens a point with the changes that are to be replayed on it.</summary>
    public delegate Task<RestoreSource.FromPoint> AtMoment(MomentChoice choice, ConfiguredPoints points);

    private readonly InputFile _input = new(() => Path.Combine(StateFolderPath(invocation), "unpacked"));
    private readonly BackupAccess _backups = new(invocation);
    private PointSandbox? _sandbox;

    /// <summary>Whether a plan is only shown, and never run.</summary>
    public bool IsPreview { get; init; }

    public RestoreKind Kind { get; init; } = RestoreKind.Rebuild;

    /// <inheritdoc cref="ConfiguredPoints.ClusterUid"/>
    public string? ClusterUid { get; init; }

    /// <summary>Preflight findings that must not block the restore.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    public ClusterRestore Restoring(IProgress<RunEvent> progress) =>
        new(
            new RestoreSetup(RunsFolder, invocation.Clock, invocation.ProgramEnvironment.Random, progress)
            {
                Accepted = Accepted,
                Kind = Kind,
                OpenBackup = cluster => _backups.Open(cluster, progress),
            },
            invocation.Modules()
        );

    /// <summary>Computes a plan, and shows the progress of that.</summary>
    public async Task<RestorePlan> PlanAsync(
        Inventory inventory,
        RestoreSource source,
        IReadOnlyList<string> only,
        CancellationToken cancellationToken
    )
    {
        await _backups.AddReleaseAsync(inventory, cancellationToken);
        return await invocation.WithProgressAsync(progress =>
            Restoring(progress).PlanAsync(inventory, source, only, cancellationToken)
        );
    }

    /// <exception cref="DrException">The file is wrong, or lacks a host that <c>--accept</c> names.</exception>
    public Inventory ReadInventory(Option<string> file)
    {
        var inventory = InventoryFile.Read(invocation.PathOf(file)!, invocation.Modules());
        Acceptance.RequireKnownHosts(Accepted, inventory.Hosts);
        return inventory;
    }

    /// <summary>Prints the plan of a dry run, and returns its outcome.</summary>
    public ErrorCode? Show(RestorePlan plan)
    {
        invocation.Write(plan, console => PlanText.Write(console, plan, invocation));
        return null;
    }

    public async Task<ErrorCode?> ConfirmAndRunAsync(
        RestorePlan plan,
        RestoreSource source,
        Consent consent,
        CancellationToken cancellationToken
    )
    {
        await consent.AskAsync(invocation, plan, cancellationToken);
        invocation.Note($"run: {plan.Run}");
        return await RestoreAsync(restoring => restoring.RunAsync(plan, source, cancellationToken));
    }

    /// <summary>Runs or resumes a restore, and shows its progress.</summary>
    public Task<RestoreReport> ExecuteAsync(Func<ClusterRestore, Task<RestoreReport>> restore) =>
        _input.KeepDuringAsync(() => invocation.WithProgressAsync(progress => restore(Restoring(progress))));

    /// <summary>The source of a run that an earlier process has planned.</summary>
    /// <param name="cluster">The point's cluster, if the user gave one.</param>
    public async Task<RestoreSource> SourceOfAsync(
        RestorePlan plan,
        string? cluster,
        CancellationToken cancellationToken
    )
    {
        await _backups.AddReleaseAsync(plan.Inventory, cancellationToken);
        return plan.Origin.Replaced is { } members
            ? new RestoreSource.FromMembers(members.Split(','))
            : await SourceAsync(
                plan.Origin.Point?.ToString(),
                plan.Origin.File,
                cluster,
                plan.Inventory.Cluster,
                plan.Parts,
                plan.Origin.At is null
                    ? null
                    : async (choice, points) =>
                        await choice.RepeatAsync(
                            await points.OpenAsync($"{plan.Origin.Point}", cancellationToken),
                            plan.Origin,
                            cancellationToken
                        ),
                cancellationToken
            );
    }

    /// <summary>Runs the restore, prints the report, and returns its outcome.</summary>
    public async Task<ErrorCode?> RestoreAsync(Func<ClusterRestore, Task<RestoreReport>> restore)
    {
        try
        {
            var report = await ExecuteAsync(restore);
            var file = RunFolder.Find(RunsFolder, report.Run).Folder.ReportFile;
            invocation.Write(report, console => RestoreText.Write(console, report, file, invocation));
            return report.Outcome;
        }
        catch (RunPausedException pause)
        {
            var paused = new PausedRun(pause.Run, pause.Message, pause.Tasks, pause.Findings);
            invocation.Write(paused, paused.Show);
            return pause.Code;
        }
    }

    /// <summary>The one sandbox of the command.</summary>
    public PointSandbox SandboxOf(string? cluster) => _sandbox ??= Points.SandboxOf(invocation, cluster);

    /// <summary>Where snapshots of surviving members are kept.</summary>
    public string SurvivorsFolder => Path.Combine(StateFolderPath(invocation), "survivors");

    public string RunsFolder => RunsFolderOf(invocation);

    public static string RunsFolderOf(Invocation invocation) => Path.Combine(StateFolderPath(invocation), "runs");

    /// <param name="point">The point as the user typed it; null if a file was given.</param>
    /// <param name="file">A file written by standard tools; null if a point was given.</param>
    /// <param name="cluster">The point's cluster, if the user gave one.</param>
    /// <param name="target">The inventory's cluster, and the default for the point's cluster.</param>
    /// <param name="needed">The parts that <c>latest</c> and <c>latest-proven</c> must have.</param>
    /// <exception cref="DrException">Neither or both were named (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<RestoreSource> SourceAsync(
        string? point,
        string? file,
        string? cluster,
        ClusterName target,
        IReadOnlyList<string> needed,
        AtMoment? atMoment,
        CancellationToken cancellationToken
    ) =>
        (point, file) switch
        {
            ({ } text, null) => await FromPointAsync(text, cluster, target, needed, atMoment, cancellationToken),
            (null, { } path) => await _input.OpenAsync(path, cancellationToken),
            _ => throw new DrException(
                ErrorCode.Usage,
                "a restore needs exactly one origin: POINT or --from-file",
                "give a point (`latest`), a snapshot or dump with --from-file FILE, or use the surviving members with --from-survivors"
            ),
        };

    public void Dispose()
    {
        _input.Dispose();
        _backups.Dispose();
    }

    private async Task<RestoreSource> FromPointAsync(
        string text,
        string? cluster,
        ClusterName target,
        IReadOnlyList<string> needed,
        AtMoment? atMoment,
        CancellationToken cancellationToken
    )
    {
        var configuration = invocation.ReadConfiguration();
        var isTarget = configuration.Clusters.Any(known => known.Name == target);
        var name = cluster ?? (isTarget ? target.ToString() : null);
        var points = Points.ForReplay(invocation, name, ClusterUid);
        var sandbox = SandboxOf(name);
        try
        {
            var source = await (
                atMoment?.Invoke(MomentOptions.ChoiceOf(invocation, points, sandbox, IsPreview), points)
                ?? OpenAsync(points, text, needed, cancellationToken)
            );
            if (source.Request.Choice is { } choice)
            {
                invocation.Warn(choice);
            }

            var changes = MomentOptions.ChoiceOf(invocation, points, null, isPreview: true);
            return sandbox.Attach(
                source with
                {
                    Catalog = points.Catalog,
                    Request = source.Request with
                    {
                        ReplacedAt = points.Life?.ReplacedAt,
                        NewerCopies =
                            text is PointSelector.Latest or PointSelector.LatestProven
                            && points.Life is null
                            && !source.Request.IsExactMoment
                                ? await NewerCopies.FindAsync(invocation, points, needed, cancellationToken)
                                : [],
                    },
                    ReadAllChangesAsync = (part, stop) => changes.AfterAsync(part, source.Point, stop),
                }
            );
        }
        catch (DrException exception)
            when (exception.Code == ErrorCode.NoSuchPoint && cluster is null && configuration.Clusters.Count > 1)
        {
            // A resume knows the target cluster, but not which cluster the point came from.
            throw exception.WithHint(
                $"{exception.Hint}; if the point belongs to another cluster, select it with --cluster NAME"
            );
        }
    }

    private async Task<RestoreSource.FromPoint> OpenAsync(
        ConfiguredPoints points,
        string text,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var reader = points.Opening();
        var chosen = await invocation.WaitForAsync(
            points.Reader.Description,
            points.OpenForRestoreAsync(text, needed, cancellationToken)
        );
        var source = new RestoreSource.FromPoint(chosen.Point, reader) { Request = new() { Choice = chosen.Note } };
        try
        {
            source = source with
            {
                Request = source.Request with
                {
                    NewerChanges = await MomentOptions
                        .ChoiceOf(invocation, points, null)
                        .FindNewerChangesAsync(chosen.Point, cancellationToken),
                },
            };
        }
        catch (DrException exception)
        {
            // The point does not depend on the segments.
            invocation.Warn($"cannot determine whether newer changes are stored for --at: {exception.Message}");
        }

        return await new CaptureChoice(points, invocation.Modules()).CompleteAsync(
            source,
            text,
            needed,
            cancellationToken
        );
    }

    // A user with only a file and a few machines may have no dr.yaml.
    private static string StateFolderPath(Invocation invocation) =>
        invocation.FindConfiguration()?.State ?? StateFolder.Default(invocation.ProgramEnvironment.Variable);
}
