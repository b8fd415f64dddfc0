using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.History.Changes;
using Dr.History.Undo;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;
using Dr.Sources.Volumes.Format;

namespace Dr.Restore.Commands;

/// <summary>Resolves a request of <c>restore</c> or <c>rollback</c> into the versions of its objects, and the state of its tables and files.</summary>
/// <param name="history">Null if only tables are restored, to a state that the user has named.</param>
internal sealed class RequestResolution(
    Invocation invocation,
    RestoreComposition composition,
    ClusterOptions cluster,
    StoredHistory? history
)
{
    private StateChoice? _state;
    private Dictionary<ItemPath, HistoryChange?> _deletions = [];

    public async Task<(TargetedRequest Request, RestoreSource.FromPoint Source)> ResolveAsync(
        TargetedRequest request,
        CancellationToken cancellationToken
    )
    {
        using var objects = history is null
            ? null
            : ObjectResolution.Begin(history, composition.SandboxOf($"{cluster.Name}"), request, invocation.Note);
        if (request.State.BeforeDeletion && await FindTransactionAsync(request, objects, cancellationToken) is { } time)
        {
            return await ResolveAsync(request with { State = new(Moment: new(time)) }, cancellationToken);
        }

        var source = await OpenAsync(request, objects, cancellationToken);
        var resolved = request with
        {
            Resolved = objects is null ? null : await objects.ResolveAsync(source, cancellationToken),
            NamedState = request.State.OptionsFor(source),
        };
        // Claims that went with the selection need a point with their files.
        source = resolved.Parts.SequenceEqual(request.Parts)
            ? source
            : await OpenAsync(resolved, objects, cancellationToken);
        source = objects?.HasOtherPrefix == true ? WithExport(source) : source;

        var reach = source.Request with
        {
            // If Dr has chosen the moment, an older state is better than a refusal.
            IsExactMoment = source.Request.IsExactMoment && request.State.Moment is not null,
            Lacking =
            [
                .. source.Request.Lacking,
                .. request.Rollback?.Data is null ? ClaimsWithoutObjects(request, source) : [],
            ],
            // The newer changes are what a rollback takes back.
            NewerChanges = request.Rollback is null
                ? source.Request.NewerChanges
                : new Dictionary<string, DateTimeOffset>(),
        };
        return (resolved.For(source), source with { Request = reach });
    }

    /// <summary>For the state that an earlier rollback has saved. The point provides only its keys and the facts of the cluster.</summary>
    public async Task<(TargetedRequest Request, RestoreSource.FromPoint Source)> ResolveUndoAsync(
        TargetedRequest request,
        CancellationToken cancellationToken
    )
    {
        var (earlier, file) = RollbackRuns.FindUndone(composition.RunsFolder, request.Rollback!, cluster.Name);
        var withFiles = request.WithFiles && earlier.Inventory.Rollback!.WithFiles;
        request = request with
        {
            State = new(PointSelector.Latest),
            WithFiles = withFiles,
            Rollback = request.Rollback! with
            {
                WithFiles = withFiles,
                ClusterUid = earlier.Inventory.Rollback!.ClusterUid,
            },
        };
        var source = await OpenAsync(request, null, cancellationToken) with { Request = new() };
        if (withFiles && earlier.Parts.Except(source.Holds).FirstOrDefault() is { } lacking)
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                $"cannot undo {earlier.Run}: no usable point holds {lacking}",
                "run `dr-service backup`, and then this command again"
            );
        }

        var saved = SavedObjects.Resolve(file, source) with { Images = RollbackRuns.ImagesBefore(earlier) };
        return (request with { Resolved = saved }, source);
    }

    /// <summary>Opens a point or a moment that the user has named.</summary>
    public static async Task<RestoreSource.FromPoint> OpenNamedAsync(
        RestoreComposition composition,
        ClusterName cluster,
        StateRequest state,
        IReadOnlyList<string> parts,
        CancellationToken cancellationToken
    )
    {
        var point = state.From ?? PointSelector.Latest;
        return (RestoreSource.FromPoint)
            await composition.SourceAsync(
                point,
                null,
                $"{cluster}",
                cluster,
                parts,
                state.Moment is { } moment
                    ? (choice, _) => choice.ChooseAsync(point, moment, parts, cancellationToken)
                    : null,
                cancellationToken
            );
    }

    private static RestoreSource.FromPoint WithExport(RestoreSource.FromPoint source)
    {
        var replays = source.Replays.ToDictionary();
        if (!replays.Remove(RestoreParts.Objects))
        {
            return source;
        }

        var moments = source.Request.Moments.ToDictionary();
        moments[RestoreParts.Objects] = new(
            source.Point.StartedAt,
            "etcd has them below another prefix than /registry, so only the export of a point can be read"
        );
        return source with { Replays = replays, Request = source.Request with { Moments = moments } };
    }

    // Files are restored through their claims, and without stored changes only a point has those.
    private static IEnumerable<RestoreItem> ClaimsWithoutObjects(
        TargetedRequest request,
        RestoreSource.FromPoint source
    ) =>
        from snapshot in VolumesFacts.Of(source.Point.Manifest).Snapshots
        where snapshot.IsOfNewClaim && !source.Replays.ContainsKey(RestoreParts.Objects)
        let claim = $"PersistentVolumeClaim/{snapshot.Name}"
        where
            request.Items.Any(item =>
                item.Name == claim
                || item.Name.Equals($"namespace/{snapshot.Application()}", StringComparison.OrdinalIgnoreCase)
            )
        select new RestoreItem(RestoreParts.Objects, claim).AtBest(
            ItemState.NotRestored,
            $"it is newer than the point, so only its files are stored; restore them with `dr-restore run latest --at TIME --inventory FILE --only volumes --select {claim}`"
        );

    private async Task<RestoreSource.FromPoint> OpenAsync(
        TargetedRequest request,
        ObjectResolution? objects,
        CancellationToken cancellationToken
    ) =>
        request.State.IsNamed
            ? await OpenNamedAsync(composition, cluster.Name, request.State, request.Parts, cancellationToken)
            : (RestoreSource.FromPoint)
                await composition.SourceAsync(
                    PointSelector.Latest,
                    null,
                    $"{cluster.Name}",
                    cluster.Name,
                    request.Parts,
                    (_, _) => ChooseAsync(request, objects, cancellationToken),
                    cancellationToken
                );

    private async Task<RestoreSource.FromPoint> ChooseAsync(
        TargetedRequest request,
        ObjectResolution? objects,
        CancellationToken cancellationToken
    ) =>
        await (await SearchAsync(request, objects, cancellationToken)).ChooseAsync(
            history!,
            request.Items,
            _deletions,
            request.State.BeforeDeletion,
            request.Parts,
            cancellationToken
        );

    /// <summary>Searches the history of the objects, once.</summary>
    private async Task<StateChoice> SearchAsync(
        TargetedRequest request,
        ObjectResolution? objects,
        CancellationToken cancellationToken
    )
    {
        if (_state is null)
        {
            var choice = MomentOptions.ChoiceOf(invocation, history!.Points, composition.SandboxOf($"{cluster.Name}"));
            _state = new(
                history.Points,
                choice,
                cluster.Continuous ?? ContinuousOptions.Default,
                invocation.Clock,
                invocation.Note
            );
            foreach (var source in request.Items.Select(item => history.SourceOf(item.Part)).Distinct())
            {
                await _state.CatchUpAsync(source, cancellationToken);
            }

            var isCurrent = _state.IsCurrent(RestoreParts.Etcd);
            _deletions =
                objects is null
                || request is { Rollback.Claim: not null } or { Rollback: not null, State.BeforeDeletion: false }
                    ? []
                    : await objects.FindDeletionsAsync(isCurrent, _state.Since, cancellationToken);
        }

        return _state;
    }

    /// <returns>The time just before a deletion inside a database; null if the deletion of objects or of other tables is meant.</returns>
    private async Task<DateTimeOffset?> FindTransactionAsync(
        TargetedRequest request,
        ObjectResolution? objects,
        CancellationToken cancellationToken
    )
    {
        var now = invocation.Clock.GetUtcNow();
        var items = request.Rollback is { Claim: { } claim } rollback
            ? [new(RestoreParts.Volumes, $"{rollback.Namespace}/{claim}")]
            : request.Items;
        try
        {
            await SearchAsync(request, objects, cancellationToken);
        }
        catch (SeveralDeletionsException several)
        {
            var others = await DatabaseDeletions.ReadAsync(history!, items, now, cancellationToken);
            throw new SeveralDeletionsException([.. several.Candidates, .. others.Lines]);
        }

        var ofObjects = _deletions.Values.OfType<HistoryChange>().MaxBy(change => change.Time);
        var writesFiles = request is { WithFiles: true, Options: { Overwrite: true } or { As: not null } };
        if (request.Rollback is null && !writesFiles && (ofObjects is not null || objects is null))
        {
            return null;
        }

        var deletions = await DatabaseDeletions.ReadAsync(history!, items, now, cancellationToken);
        var isOfObjects = deletions.Newest is null || deletions.Newest < ofObjects?.Time;

        // To set files back to the wrong deletion would discard good rows.
        if (isOfObjects && request.Rollback is null && (deletions.Newest is null || objects!.HasDeletedItem))
        {
            return null;
        }

        if (deletions.Newest is null && ofObjects is null)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"no database of {request.Rollback} has a stored drop, truncation, or large delete or update in the last day, apart from routine ones",
                $"choose a moment with `dr-restore history namespace/{request.Rollback!.Namespace}`, and use --at; the logs need continuous.databases in dr.yaml"
            );
        }

        var mayBeOfObjects =
            isOfObjects || request.Rollback is null || objects?.HasOpenDeletion(now.AddDays(-1)) == true;
        var entry = deletions.Choose(mayBeOfObjects ? ofObjects : null);
        var what = $"{DatabaseChanges.Describe(entry.Changes)} at {RestoreMoment.Text(entry.Time)}";
        if (!writesFiles)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the last deletion is inside a database, which this command leaves as it is: {what}",
                $"run `dr-restore rollback pvc/{entry.Changes[0].Name} --before-deletion`, or restore a copy with --as"
            );
        }

        invocation.Note($"{what}; using the last state before that");
        return DatabaseChanges.Before(entry.Time);
    }
}
