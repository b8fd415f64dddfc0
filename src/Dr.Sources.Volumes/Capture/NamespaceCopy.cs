using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies the volumes of one namespace into one repository. Call it under the lease of the namespace.</summary>
/// <param name="survey">With only the volumes of that namespace.</param>
/// <param name="last">Its last capture; null if there is none.</param>
internal sealed class NamespaceCopy(
    VolumeOptions options,
    SourceContext context,
    VolumeSurvey survey,
    string space,
    NamespaceCapture? last
)
{
    private readonly SourceStorage _storage = context.RequiredStorage;
    private readonly WorkMarkers _markers = new(context.RequiredStorage, context.Random);
    private List<WantedVolume> _volumes = survey.Wanted;
    private NodeCopies? _nodes;

    /// <summary>Null until the repository has been opened.</summary>
    public string? Repository { get; private set; }

    /// <summary>The last capture, if this one has not opened the repository: its password still applies.</summary>
    public NamespaceCapture? PasswordHolder => Repository is null ? last : null;

    /// <inheritdoc cref="NodeCopies.HasLostPod"/>
    public bool HasLostPod => _nodes?.HasLostPod == true;

    /// <summary>About the repository and the nodes.</summary>
    public List<Finding> Findings { get; } = [];

    /// <summary>The markers to end after the commit.</summary>
    public List<WorkMarker> Finished { get; } = [];

    private string Step => NodeCopies.StepOf(space);

    private IEnumerable<VolumeSnapshot> Earlier => _volumes.Select(wanted => wanted.Earlier).OfType<VolumeSnapshot>();

    /// <summary>The results if <see cref="RunAsync"/> has failed.</summary>
    public List<CopyResult> FailedWith(DrException failure) =>
        _volumes.ConvertAll(wanted => new CopyResult(wanted, null, failure));

    /// <summary>The repository that already has most of the namespace's data, or else a new one of its own.</summary>
    /// <exception cref="DrException">That repository is lost, or cannot be opened.</exception>
    public async Task<string> OpenAsync(CaptureRestic restics, CancellationToken cancellationToken)
    {
        var holder = Earlier
            .GroupBy(snapshot => snapshot.Repository)
            .MaxBy(same => same.Sum(snapshot => snapshot.Bytes));
        var restic = restics.Open(holder?.Key ?? last?.Repository ?? RepositoryPath.Of(space));
        var exists = await restic.Files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is not null;
        if (holder is not null)
        {
            await DropLostSnapshotsAsync(restic, exists, cancellationToken);
        }

        try
        {
            if (exists || holder is null)
            {
                return Repository = await SetUpAsync(restic, cancellationToken);
            }

            await new ResticSetup(options.Tools, _storage, restic).RequireEmptyAsync(cancellationToken);
        }
        catch (KeyException) when (holder is null)
        {
            // It is left from an earlier namespace of this name, and its password has gone with the last point that used it.
        }

        // Under another name, the new repository is not mixed with the old one in a copy of the store.
        var mark = holder?.First().Snapshot ?? ResticPassword.IdOf(restic.Password);
        return Repository = await SetUpAsync(
            restics.Open(RepositoryPath.Of($"{space}.{mark[..8]}")),
            cancellationToken
        );
    }

    /// <param name="checksPacks">False if a point or the service checks them.</param>
    /// <exception cref="DrException">The store failed, or has lost files. The failure of a volume is a result.</exception>
    public async Task<List<CopyResult>> RunAsync(
        CaptureRestic restics,
        bool checksPacks,
        CancellationToken cancellationToken
    )
    {
        var indexes = await restics.Open(Repository!).Files.ListFolderAsync(ResticFile.Index, cancellationToken);
        var restic = restics.Open(Repository!, indexes.Unused);
        restic.Files.Cache!.Keep(indexes.InUse);
        var unfinished = await RecoverAsync(restic, indexes, cancellationToken);
        var marker = new Lazy<Task<WorkMarker>>(() => _markers.BeginAsync(Repository!, space, cancellationToken));
        var writer = new ResticWriter(_storage.Store, restic.Files) { BeforeLargeAsync = () => marker.Value };

        // After a repair, restic must look at every file to store the lost data again.
        var isIntact = !survey.Site.MayHaveDamage(space) && !indexes.ListsWithoutIndex.Any() && indexes.InUse.Any();
        var nodes = new NodeCopies(options, context, survey, restic, writer, space, cancellationToken);
        _nodes = nodes;
        var volumes = _volumes.ConvertAll(wanted => wanted with { TrustsEarlier = isIntact });
        var images = new ImageCopies(nodes, restic.Files, options.Engines, volumes);
        var copy = new ApplicationCopy(context, nodes, new ServerFinder(options, survey), images, cancellationToken);
        var results = new NamespaceChanges(context.Cluster, survey.Site, last, options.Engines).Apply(
            await copy.RunAsync(volumes)
        );
        Findings.AddRange(nodes.Findings);
        if (options.PrecedesStop)
        {
            await nodes.PreloadAsync(results);
        }

        var health = new ResticHealth(restic, _storage);
        var snapshots = SnapshotsOf(results).ToList();
        var usedIndexes = indexes.InUse.Concat(writer.Written.Keys).Where(file => file.Type == ResticFile.Index);
        await health.FinishAsync(usedIndexes.Concat(snapshots), cancellationToken);
        if (
            checksPacks
            && snapshots.Count > 0
            && await health.CheckAsync(await restic.Files.ListFolderAsync(null, cancellationToken), cancellationToken)
                is { } damage
        )
        {
            Findings.Add(ResticCheck.For(space, damage));
        }

        var isComplete = results.TrueForAll(result =>
            result.Fresh is not null || result.IsCurrent || result.IsUnused || result.IsRemoved
        );
        Finished.AddRange(isComplete ? unfinished : []);
        if (marker.IsValueCreated && (isComplete || UnusedBytes(writer, results) < ResticWriter.LargeFile))
        {
            Finished.Add(await marker.Value);
        }

        return results;
    }

    private static long UnusedBytes(ResticWriter writer, List<CopyResult> results) =>
        writer.Written.Where(file => file.Key.Type == ResticFile.Data).Sum(file => file.Value)
        - results.Sum(result => result.Fresh?.AddedBytes ?? 0);

    private IEnumerable<ResticFile> SnapshotsOf(List<CopyResult> results) =>
        from result in results
        from snapshot in new[] { result.Snapshot, result.Unaccepted }
        where snapshot?.Repository == Repository
        select new ResticFile(ResticFile.Snapshots, snapshot.Snapshot);

    private async Task DropLostSnapshotsAsync(LocalRestic restic, bool exists, CancellationToken cancellationToken)
    {
        var health = new ResticHealth(restic, _storage);
        var stored = await restic.Files.ListAsync(ResticFile.Snapshots, cancellationToken);
        if (health.FindLostSnapshots(stored, exists, Earlier, context.Accepted.Contains(options.Name)) is { } loss)
        {
            Findings.Add(ResticCheck.For(space, loss));
            _volumes = [.. await health.WithStoredSnapshotsAsync(_volumes, stored, cancellationToken)];
        }
    }

    private async Task<string> SetUpAsync(LocalRestic restic, CancellationToken cancellationToken)
    {
        var setup = new ResticSetup(options.Tools, _storage, restic) { Capture = last };
        if (await restic.Files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is null)
        {
            await setup.CreateAsync(cancellationToken);
        }
        else if (last?.Repository != restic.Files.Repository || last.PasswordId != ResticPassword.IdOf(restic.Password))
        {
            await setup.AddPasswordAsync(cancellationToken);
        }

        return restic.Files.Repository;
    }

    /// <returns>The markers of the uploads that this copy continues.</returns>
    private async Task<List<WorkMarker>> RecoverAsync(
        LocalRestic restic,
        ResticListing indexes,
        CancellationToken cancellationToken
    )
    {
        var unfinished = (await _markers.ListAsync(Repository, cancellationToken)).FindAll(marker =>
            marker.Owner == space
        );
        if (unfinished.Count > 0)
        {
            context.Progress.Report(new RunEvent(Step, RunEventKind.Progressed, "continuing an interrupted copy"));
            await new PackListing(restic, _storage.Store).AddMissingAsync(indexes, cancellationToken);
            await new PackRecovery(restic, new ResticWriter(_storage.Store, restic.Files), context.Progress).RunAsync(
                Step,
                cancellationToken
            );
        }

        return unfinished;
    }
}
