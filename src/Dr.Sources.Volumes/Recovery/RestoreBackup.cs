using System.Runtime.ExceptionServices;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Captures a namespace for a rollback or a restore, as <c>dr-service backup --namespace</c> does.</summary>
/// <param name="local">Null unless the run has a store of its own.</param>
internal sealed class RestoreBackup(
    VolumeTools tools,
    RestoreSetup setup,
    TargetApi api,
    RestoreSource.FromPoint source,
    RunStore? local
)
{
    // The volumes exist, so they mount soon or are lost.
    private static readonly TimeSpan s_mounting = TimeSpan.FromMinutes(2);

    /// <summary>Why a capture does not have all files of a claim.</summary>
    public static (string Message, string Hint) ProblemOf(NamespaceCapture capture, string claim) =>
        capture.AllFindings().FirstOrDefault(finding => finding.Subject == claim && finding.IsDegrading) is { } cause
            ? (cause.Message, cause.Hint)
            : ("it was written to or replaced meanwhile", "stop the process that writes to it");

    /// <exception cref="DrException">Nothing that the capture has written can be relied on.</exception>
    public static void RequireRepository(NamespaceCapture capture)
    {
        if (capture.Failure is { } failure and not SourceUnavailableException)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        if (capture.Findings.FirstOrDefault(finding => finding.Code == Codes.Volumes.Damaged) is { } damage)
        {
            throw new IntegrityException($"cannot store the present files: {damage.Message}", damage.Hint);
        }
    }

    /// <summary>A snapshot of a capture, with all that a later process needs to open it.</summary>
    public VolumeSnapshot ForUndo(VolumeSnapshot snapshot, NamespaceCapture capture) =>
        snapshot with
        {
            SealedPassword = capture.SealedPassword,
            LocalStore = local?.Root,
        };

    public async Task<NamespaceCapture> RunAsync(
        StepContext context,
        BackupScope scope,
        CancellationToken cancellationToken
    )
    {
        using var client = await api.ConnectAsync(cancellationToken);
        var cluster = await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
        var mounts = new ClaimMounts(client, context, new(tools, context.Plan.Inventory, cluster, cancellationToken));
        var idle = cluster
            .Volumes.Where(volume =>
                volume.MountedType is not null
                && scope.Claims.Contains(volume.Name)
                && cluster.PodsOf(volume).All(pod => pod.IsHelper)
            )
            .ToList();
        try
        {
            await Task.WhenAll(idle.Select(MountAsync));
            var backup = ContextOf(context, scope, idle.ConvertAll(volume => mounts.PodOf(volume.Name).Name));
            return (await new ManualCaptures(backup).RunAsync([scope.Namespace], cancellationToken))[0];
        }
        finally
        {
            var toFill = context.Ended.ContainsKey(VolumesSteps.Fill) ? [] : context.Plan.Volumes?.Fills ?? [];
            var done = idle.Select(volume => volume.Name).Except(toFill.Select(fill => fill.Claim));
            await Task.WhenAll(done.Select(claim => mounts.PodOf(claim).RemoveAsync(cancellationToken)));
        }

        async Task MountAsync(ClusterVolume volume)
        {
            try
            {
                var node = cluster.Nodes.GetValueOrDefault(cluster.NodeOf(volume, null) ?? "");
                await mounts.MountAsync(volume.Name, node, s_mounting, cancellationToken);
            }
            catch (TimeoutException exception)
            {
                // The capture reports the volume as not copied, and has the others.
                context.Report($"{volume.Name} was not mounted: {exception.Message}");
            }
        }
    }

    private SourceContext ContextOf(StepContext context, BackupScope scope, List<string> pods)
    {
        var backup = local?.Open(source) ?? (SourceContext)setup.OpenBackup!(context.Plan.Inventory.Cluster);
        var restored = (context.Plan.Volumes?.Destinations() ?? []).Select(target => target.Snapshot).ToList();
        return backup with
        {
            Configured =
            [
                .. backup.Configured.Select(configured =>
                    configured is VolumeOptions options
                        ? options with
                        {
                            OwnPods = pods,
                            PrecedesStop = scope.PrecedesStop,
                            Reread = scope.Reread,
                            RestoredSnapshots = restored,
                            Only = scope.SkipsOthers ? scope.Claims : null,
                        }
                        : configured
                ),
            ],
            Accepted = scope.IsAccepted ? [.. scope.Claims.Select(claim => $"{VolumesFacts.Source}:{claim}")] : [],
            // In the state directory, files of another user would disable the service's cache.
            State = local is null ? context.Cache : Path.Combine(context.Cache, "local"),
            Progress = new StepProgress(context),
        };
    }

    private sealed class StepProgress(StepContext context) : IProgress<RunEvent>
    {
        public void Report(RunEvent value)
        {
            var text = value.Text.Length == 0 ? "" : $"{value.Step}: {value.Text}";
            context.Progress.Report(
                value with
                {
                    Step = context.Step.Id,
                    Kind = RunEventKind.Progressed,
                    Text = text,
                    Phase = null,
                }
            );
        }
    }
}

/// <param name="Claims">Those that the capture is for. They are mounted if no pod uses them.</param>
internal sealed record BackupScope(string Namespace, IReadOnlyList<string> Claims)
{
    /// <inheritdoc cref="VolumeOptions.Reread"/>
    public IReadOnlyList<string> Reread { get; init; } = [];

    /// <summary>The application is down, and must not wait for the other claims of its namespace.</summary>
    public bool SkipsOthers { get; init; }

    /// <inheritdoc cref="VolumeOptions.PrecedesStop"/>
    public bool PrecedesStop { get; init; }

    /// <summary>Their state is intended, even if they have lost their files.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>One for each namespace. A rollback has only its own.</summary>
    public static List<BackupScope> Of(RestorePlan plan, IReadOnlyList<string> claims) =>
        plan.Inventory.Rollback is { } rollback
            ? [new(rollback.Namespace, claims)]
            :
            [
                .. claims.GroupBy(
                    claim => ClaimName.Of(claim).Namespace,
                    (space, own) => new BackupScope(space, [.. own])
                ),
            ];
}
