using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Segments;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Stores the files that a run is about to replace or delete, while no pod uses them.</summary>
internal sealed class StoreAction(RestoreBackup backup, HostSet hosts, TargetApi api, EngineCatalog engines)
    : IStepAction
{
    public string Name => StoredClaims.Step;

    // The application may have run since.
    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public static DrException Refusal(NamespaceCapture capture, string claim)
    {
        var (message, hint) = RestoreBackup.ProblemOf(capture, claim);
        return new(
            ErrorCode.Failed,
            $"will not replace the files of {claim}, because they cannot be stored: {message}",
            hint
        );
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        if (StoredClaims.HasExchangeBegun(plan, context.Earlier))
        {
            return context.Before!;
        }

        var claims = plan.ClaimsToStore();
        var cluster = await api.ReadClusterAsync(cancellationToken);
        claims.ForEach(claim => VolumesPlanner.RefuseUsed(claim, cluster.Pods.Where(pod => !pod.IsHelper)));
        var stored = new List<VolumeSnapshot>();
        var notices = new List<Finding>();
        foreach (var scope in BackupScope.Of(plan, claims))
        {
            try
            {
                var capture = await CaptureAsync(context, scope, cancellationToken);
                var complete = CompleteSnapshots(plan, capture).ConvertAll(snapshot => WithParts(snapshot, context));
                stored.AddRange(complete);
                notices.AddRange(
                    plan.Inventory.Rollback is null ? complete.Select(snapshot => Stored(capture, snapshot)) : []
                );
                await RequireAllAsync(plan, capture, stored, cancellationToken);
                DatabaseFit.RequireForFiles(plan, engines, complete);
            }
            catch (DrException exception)
                when (plan.Inventory.Rollback is null && !cancellationToken.IsCancellationRequested)
            {
                // A restore keeps the files that it cannot store.
                context.Report($"{exception.Message}; hint: {exception.Hint}");
            }
        }

        return StepOutcome.With(
            $"{HumanText.Count(stored.Count, "volume")} stored, {HumanText.Size(stored.Sum(snapshot => snapshot.AddedBytes))} added",
            new StoredPresent(stored),
            notices
        );
    }

    // Only a file that was read counts as right. The backup before the stop has done that, unless this one cannot build on it.
    private async Task<NamespaceCapture> CaptureAsync(
        StepContext context,
        BackupScope scope,
        CancellationToken cancellationToken
    )
    {
        var read = Prestored(context).Snapshots.Where(snapshot => snapshot is { IsStale: false, IsIncomplete: false });
        var unread = (context.Plan.Volumes?.ClaimsInPlace() ?? []).Except(read.Select(snapshot => snapshot.Name));
        var capture = await backup.RunAsync(
            context,
            scope with
            {
                SkipsOthers = true,
                Reread = [.. unread],
            },
            cancellationToken
        );
        RestoreBackup.RequireRepository(capture);
        return capture;
    }

    private async Task RequireAllAsync(
        RestorePlan plan,
        NamespaceCapture capture,
        List<VolumeSnapshot> stored,
        CancellationToken cancellationToken
    )
    {
        foreach (var claim in plan.Inventory.Rollback is null ? [] : plan.ReplacedClaims())
        {
            if (
                !stored.Exists(snapshot => snapshot.Volume == claim.Volume)
                && !await IsMissingAsync(plan, claim, cancellationToken)
            )
            {
                throw Refusal(capture, claim.Name);
            }
        }
    }

    private static StoredPresent Prestored(StepContext context) =>
        context.Ended.ContainsKey(StoringSteps.Prestore)
            ? context.Facts<StoredPresent>(StoringSteps.Prestore)
            : new([]);

    private static Finding Stored(NamespaceCapture capture, VolumeSnapshot snapshot)
    {
        var isAbnormal = capture.Volumes.Any(volume => volume.Name == snapshot.Name && volume.Unaccepted is not null);
        var command =
            $"dr-restore get latest volumes:{snapshot.Name}{(isAbnormal ? "@found" : "")} --at {RestoreMoment.Text(capture.ExactTime())}";
        return new(
            Severity.Notice,
            Codes.Volumes.OldData,
            snapshot.Name,
            "its former files are in the store",
            $"`{command}` reads them"
        );
    }

    // A claim in an abnormal state is not deleted: its files may be on a disk that is not mounted.
    private List<VolumeSnapshot> CompleteSnapshots(RestorePlan plan, NamespaceCapture capture) =>
        [
            .. from volume in capture.Volumes.IntersectBy(plan.ClaimsToStore(), volume => volume.Name)
            let isReplaced = plan.Inventory.Rollback is null
                || plan.ReplacedClaims().Exists(claim => claim.Name == volume.Name)
            let snapshot = (isReplaced ? volume.Unaccepted : null) ?? volume.Snapshot
            where
                snapshot
                    is {
                        IsStale: false,
                        IsIncomplete: false,
                        Consistency: Consistency.Unchanged or Consistency.Converged
                    }
            // A claim is deleted only if the store has all its files.
            where isReplaced || snapshot.LeftOut is null
            select backup.ForUndo(snapshot, capture) with
            {
                Name = volume.Name,
            },
        ];

    // Only a running server shows on which claims it has its log and tablespaces. The undo needs that for the recovery.
    private static VolumeSnapshot WithParts(VolumeSnapshot stopped, StepContext context)
    {
        var restored = context.Plan.Volumes?.Destinations().Select(target => target.Snapshot) ?? [];
        var running = Prestored(context)
            .Snapshots.Concat(restored)
            .Where(snapshot => snapshot.Name == stopped.Name)
            .SelectMany(snapshot => snapshot.Databases ?? [])
            .Where(database => database.Member is not null)
            .ToList();
        return stopped with
        {
            Databases = stopped
                .Databases?.Select(database =>
                    database with
                    {
                        Parts = running.Find(seen => seen.Path == database.Path)?.Parts,
                    }
                )
                .ToList(),
        };
    }

    /// <summary>Whether the directory of a volume does not exist, so that there is nothing to store.</summary>
    private async Task<bool> IsMissingAsync(RestorePlan plan, PlannedClaim claim, CancellationToken cancellationToken)
    {
        if (plan.RequiredVolumes.Targets.FirstOrDefault(target => target.Claim == claim.Name) is not { } directory)
        {
            return false;
        }

        var node = await NodeDirectories.ReadAsync(hosts[directory.Host], [directory.Path], cancellationToken);
        return node.Directories[directory.Path].Id.Length == 0;
    }
}
