using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// Fills the stages of a run's volumes, and puts them in place. A stage gets a whole copy, or else the volume's own files with a
/// <see cref="VolumePatch"/>. Each method can be killed and repeated. Safe for concurrent use.
/// </summary>
internal sealed class VolumeStaging(VolumeTools tools, RestoreSource.FromPoint source)
{
    private readonly ConcurrentDictionary<string, SnapshotReaders> _readers = new();

    public PrefetchedLogs Logs { get; } = new();

    /// <summary>While the application runs: stages as much of the difference as fits, and verifies the rest in the store.</summary>
    /// <returns>False if the present files were not backed up, or if the application has been stopped.</returns>
    /// <exception cref="DrException">The wanted data is damaged, or the node has failed.</exception>
    public async Task<bool> PrepareAsync(StepContext context, StagedVolume volume, CancellationToken cancellationToken)
    {
        if (
            context.HadStarted(StoredClaims.Step)
            || StoredPresent.Find(context, StoringSteps.Prestore, volume.Files) is not { } present
        )
        {
            return false;
        }

        LeaveUnstored(context, volume.Files);
        var state = await volume.Files.SurveyAsync(volume.Node.Host, cancellationToken);
        await PreparePatchAsync(context, volume, present, state, cancellationToken);
        return true;
    }

    /// <summary>Stages a whole copy, or prepares the patch that the plan has chosen. The volume stays as it is.</summary>
    /// <param name="keep">Whether a volume that holds data is left as it is.</param>
    /// <exception cref="DrException">The files cannot be staged.</exception>
    public async Task<StageResult> StageAsync(
        StepContext context,
        StagedVolume volume,
        bool keep,
        CancellationToken cancellationToken
    )
    {
        var (node, files) = volume;
        var plan = context.Plan.RequiredVolumes;
        var request = new StageRequest();
        LeaveUnstored(context, files);
        var state = keep || plan.IsRebuild ? null : await files.SurveyAsync(node.Host, cancellationToken);
        if (
            state
            is { Progress: StageProgress.Adopting or StageProgress.Adopted }
                or { Progress: < StageProgress.Adopting, Listing.HasData: true }
        )
        {
            if (plan.IsInPlace(files.Snapshot) && StoredPresent.Find(context, StoredClaims.Step, files) is { } present)
            {
                await RequireUnchangedAsync(context, volume, present, state, cancellationToken);
                var patch = await PreparePatchAsync(context, volume, present, state, cancellationToken);
                return new(VolumeScripts.Staged, []) { Patch = patch };
            }

            request = await RequestCopyAsync(context, volume, state, cancellationToken);
        }

        var (result, refused) = await files.StageAsync(node, keep, request, cancellationToken);
        return new(result, refused);
    }

    /// <returns>The directories that have the old files. There is none if the store has those.</returns>
    public async Task<string[]> PlaceAsync(
        StepContext context,
        IHost host,
        NodeVolume files,
        CancellationToken cancellationToken
    )
    {
        LeaveUnstored(context, files);
        var isStored =
            StoredPresent.Find(context, StoredClaims.Step, files) is { } present
            && await files.SurveyAsync(host, cancellationToken) is { Listing.HasData: true, Unstored: [] } state
            && await MatchesAsync(context, state, present, cancellationToken);
        return await files.PlaceAsync(host, isStored, context.Plan.Inventory.Rollback?.Undoes, cancellationToken);
    }

    // What the backup of the present files has left out must stay, and all else can be undone.
    private static void LeaveUnstored(StepContext context, NodeVolume files)
    {
        if (
            (
                StoredPresent.Find(context, StoredClaims.Step, files)
                ?? StoredPresent.Find(context, StoringSteps.Prestore, files)
            ) is
            { } present
        )
        {
            files.LeftOut = present.LeftOut ?? [];
        }
    }

    private SnapshotReaders ReadersOf(StepContext context) =>
        _readers.GetOrAdd(context.Cache, cache => new(tools, source, cache));

    private async Task<bool> MatchesAsync(
        StepContext context,
        VolumeState state,
        VolumeSnapshot present,
        CancellationToken cancellationToken
    )
    {
        var (trees, root) = await ReadersOf(context).OpenAsync(present, cancellationToken);
        return await state.Listing.MatchesAsync(
            trees,
            root,
            mayLack: state.Progress == StageProgress.Adopting,
            cancellationToken
        );
    }

    // A process outside the cluster may write to it, and so may a pod that has run while the run was interrupted.
    private async Task RequireUnchangedAsync(
        StepContext context,
        StagedVolume volume,
        VolumeSnapshot present,
        VolumeState state,
        CancellationToken cancellationToken
    )
    {
        if (state.Progress != StageProgress.Adopted && !await MatchesAsync(context, state, present, cancellationToken))
        {
            var again = context.Plan.Inventory.Rollback is { } rollback
                ? $"run `{rollback.UndoOf(context.Plan.Run)}`, and start a new rollback"
                : "start this restore again";
            throw new NotResumableException(
                $"will not replace the files of {volume.Files.Claim}: they have changed since they were stored",
                $"stop what writes to them; then {again}"
            );
        }
    }

    private async Task<VolumePatch> PreparePatchAsync(
        StepContext context,
        StagedVolume volume,
        VolumeSnapshot present,
        VolumeState state,
        CancellationToken cancellationToken
    )
    {
        if (state.Unstored is [var unstored, ..])
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not replace the files of {volume.Files.Claim}: backups leave out {unstored}, because it is named like a directory of Dr",
                "move it out of the volume, or delete it"
            );
        }

        if (state.Progress == StageProgress.None)
        {
            await volume.Files.RequireWritableAsync(volume.Node.Host, cancellationToken);
        }

        var readers = ReadersOf(context);
        var snapshot = volume.Files.Snapshot;
        var wanted = await readers.OpenAsync(snapshot, cancellationToken);
        var difference = await VolumeDifference.FindAsync(
            wanted,
            await readers.OpenAsync(present, cancellationToken),
            cancellationToken
        );
        var patch = new VolumePatch(volume, wanted, difference, state);
        await patch.StageAsync(context.Plan.RequiredVolumes.Writes[snapshot.Name].Room, cancellationToken);
        if (state.Progress >= StageProgress.Adopting)
        {
            return patch;
        }

        context.Report($"{volume.Files.Claim}: {patch.Describe()}");
        var check = await readers.CheckOfAsync(snapshot, cancellationToken);
        if (await check.RunAsync(patch.Unstaged, cancellationToken) is { } problem)
        {
            await volume.Files.DiscardAsync(volume.Node.Host, cancellationToken);
            throw new IntegrityException(
                $"will not replace the files of {volume.Files.Claim}, because their backup is damaged: {problem}",
                $"choose another backup from `dr-restore status -n {snapshot.Application()}`, and {ResticCheck.RepairHint}"
            );
        }

        await ReadLogsAsync(context, snapshot, cancellationToken);
        return patch;
    }

    // They are replayed only after the present files are gone.
    private async Task ReadLogsAsync(StepContext context, VolumeSnapshot snapshot, CancellationToken cancellationToken)
    {
        var databases = context.Plan.RequiredVolumes.Databases.Where(database => database.First.Name == snapshot.Name);
        foreach (var database in databases)
        {
            if (database.Log is { Replay: { } replay, IsOptional: false })
            {
                await Logs.VerifyAsync(
                    StoredLogs.Of(source, context.Folder),
                    replay,
                    context.Folder,
                    cancellationToken
                );
            }
        }
    }

    // The plan cannot measure a volume that no pod has mounted.
    private async Task<StageRequest> RequestCopyAsync(
        StepContext context,
        StagedVolume volume,
        VolumeState state,
        CancellationToken cancellationToken
    )
    {
        var (node, files) = volume;
        var (trees, root) = await ReadersOf(context).OpenAsync(files.Snapshot, cancellationToken);
        var estimate = await state.Listing.EstimateAsync(trees, root, cancellationToken);
        var found = new FoundVolume(node.Host.Name, files.Directory, state.Disk, estimate) { Staged = state.Staged };
        var isAccepted = WritePlanner.IsShortageAccepted(context.Plan.Accepted, node.Host.Name);
        if (!isAccepted && WritePlanner.FindShortage([new(files.Snapshot, files.Claim, found)]) is { } shortage)
        {
            throw shortage;
        }

        var reusable = files.IsSmall
            ? []
            : await state.Listing.FindReusableAsync(trees, root, cancellationToken).ToListAsync(cancellationToken);
        var after = state.Disk with { Free = state.Disk.Free - Math.Max(0, estimate.Wanted - estimate.Present) };
        return new() { Floor = isAccepted ? 0 : after.Floor, Paths = reusable.ConvertAll(path => $"copy/{path}") };
    }
}

/// <param name="State">A constant of <see cref="VolumeScripts"/>.</param>
/// <param name="Refused">The extended attributes that the file system has not accepted.</param>
internal sealed record StageResult(string State, IReadOnlyList<string> Refused)
{
    /// <summary>Null unless the stage gets its files only when this is applied.</summary>
    public VolumePatch? Patch { get; init; }
}
