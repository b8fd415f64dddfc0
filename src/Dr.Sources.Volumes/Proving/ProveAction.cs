using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Proofs;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Checks the structure of the repositories, reads a part of their data, and restores a sample of the point's files.</summary>
internal sealed class ProveAction(VolumeTools tools, RestoreSource.FromPoint source, TimeProvider clock) : IStepAction
{
    // The prune of another instance, or of a command, may run beside a proof.
    private const int MaxAttempts = 3;
    private static readonly TimeSpan s_prune = TimeSpan.FromSeconds(5);

    private readonly List<Finding> _findings = [];

    public string Name => VolumesSteps.Prove;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var snapshots = VolumesFacts.Of(source.Point.Manifest).Snapshots;
        if (snapshots.Count == 0)
        {
            return StepOutcome.With("the point has no volume", new VolumesObservation([], 0, 0), []);
        }

        for (var attempt = 1; ; attempt++)
        {
            if (await TryProveAsync(context, snapshots, cancellationToken) is { } outcome)
            {
                return outcome;
            }
            if (
                attempt == MaxAttempts
                || await source.Reader.Store.FindAsync(
                    source.Reader.Layout.Manifest(source.Point.Id),
                    cancellationToken
                )
                    is null
            )
            {
                throw new DrException(
                    ErrorCode.Failed,
                    "cannot check the volumes: a prune changed their repository meanwhile",
                    "prove the point again"
                );
            }
            await Task.Delay(attempt * s_prune, clock, cancellationToken);
        }
    }

    /// <returns>Null if a check has failed while a prune changed its repository.</returns>
    private async Task<StepOutcome?> TryProveAsync(
        StepContext context,
        IReadOnlyList<VolumeSnapshot> snapshots,
        CancellationToken cancellationToken
    )
    {
        var link = new LinkMeter(clock);
        var repositories = new PointRepositories(
            tools,
            source,
            context.Plan.Inventory.RequiredVolumes.Cache,
            cancellationToken
        )
        {
            Reads = link,
        };
        var rotation = new ProofRotation(
            clock.GetUtcNow().UtcTicks / TimeSpan.TicksPerDay,
            context.Plan.Inventory.RequiredVolumes.ReadLimit
        );
        var listing = await VolumesListing.ReadAsync(source.Reader.Store, source.Reader.Layout, cancellationToken);
        var byRepository = snapshots.GroupBy(snapshot => snapshot.Repository).ToList();
        var part = rotation.PartOf(byRepository.Sum(same => listing[same.Key].Sizes.Values.Sum()));
        var earlier = await KnownDamage.ReadAsync(source, cancellationToken);
        _findings.Clear();
        foreach (var same in byRepository)
        {
            context.Report($"checking {same.Key}");
            var restic = await repositories.OpenAsync(same.First());
            var sizes = listing[same.Key].Sizes;
            var known = _findings.Count;
            await TryAsync(
                same,
                async () =>
                    _findings.AddRange(
                        await FindDamageAsync(restic, sizes, [.. same], part, earlier, cancellationToken)
                    )
            );
            if (_findings.Count > known && await WasPrunedAsync(restic, sizes.Keys, cancellationToken))
            {
                return null;
            }
        }
        var observation = await ObserveAsync(repositories, listing, rotation, link, context.Folder, cancellationToken);
        return StepOutcome.With(
            $"part {part} of the data read, {HumanText.Count(observation.Files, "file")} restored",
            observation with
            {
                CheckedPart = part,
            },
            [.. _findings]
        );
    }

    /// <summary>A failure costs only the applications of these snapshots their proof.</summary>
    private async Task TryAsync(IEnumerable<VolumeSnapshot> snapshots, Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (DrException exception) when (ApplicationFailure.IsOwn(exception))
        {
            var applications = snapshots.Select(snapshot => snapshot.Application()).Distinct();
            _findings.AddRange(applications.Select(application => ApplicationFailure.Of(application, exception)));
        }
    }

    private bool HasPassed(VolumeSnapshot snapshot) =>
        _findings.TrueForAll(finding => finding.Application != snapshot.Application());

    private async Task<VolumesObservation> ObserveAsync(
        PointRepositories repositories,
        VolumesListing listing,
        ProofRotation rotation,
        LinkMeter link,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var snapshots = VolumesFacts.Of(source.Point.Manifest).Snapshots;
        var volumes = rotation.Volumes([.. snapshots.Where(HasPassed)]).ToList();
        var (files, startSeconds) = await RestoreSampleAsync(
            repositories,
            rotation,
            volumes,
            folder,
            link,
            cancellationToken
        );
        var measuring = new RestoreCosts(repositories, listing, folder, clock, tools.Random);
        var costs = new List<VolumeCost>();
        foreach (var snapshot in snapshots.Where(HasPassed))
        {
            await TryAsync(
                [snapshot],
                async () => costs.Add(await measuring.MeasureAsync(snapshot, startSeconds, cancellationToken))
            );
        }
        return new(
            [.. volumes.Where(HasPassed).Select(snapshot => snapshot.Volume)],
            files.Count,
            files.Sum(file => file.Size)
        )
        {
            Times = new(RestoreCosts.Schedule(costs, link.BytesPerSecond ?? RestoreTimes.AssumedRate))
            {
                BytesPerSecond = link.BytesPerSecond,
                IsLimited = rotation.ReadLimit is not null,
            },
        };
    }

    /// <returns>Also the shortest time that one volume has taken, without its transfer.</returns>
    private async Task<(List<SnapshotFile> Files, double Seconds)> RestoreSampleAsync(
        PointRepositories repositories,
        ProofRotation rotation,
        List<VolumeSnapshot> volumes,
        string folder,
        LinkMeter link,
        CancellationToken cancellationToken
    )
    {
        var files = new List<SnapshotFile>();
        var times = new List<TimeSpan>();
        foreach (var snapshot in volumes.Where(HasPassed))
        {
            await TryAsync([snapshot], () => RestoreOneAsync(snapshot));
        }
        return (files, times.DefaultIfEmpty().Min().TotalSeconds);

        async Task RestoreOneAsync(VolumeSnapshot snapshot)
        {
            var restic = await repositories.OpenAsync(snapshot);
            var (startedAt, busy) = (clock.GetTimestamp(), link.Busy);
            var candidates = SnapshotListing
                .ReadAsync(restic, snapshot, [""], folder, cancellationToken)
                .Where((_, index) => rotation.IsCandidate(index, snapshot.Files));
            var sample = rotation.Files(await candidates.ToListAsync(cancellationToken));
            await RestoreAsync(
                restic,
                snapshot,
                sample,
                Path.Combine(folder, $"sample{Sandbox.Untrusted}"),
                cancellationToken
            );
            files.AddRange(sample);
            times.Add(clock.GetElapsedTime(startedAt) - (link.Busy - busy));
        }
    }

    private static async Task<IEnumerable<Finding>> FindDamageAsync(
        LocalRestic restic,
        Dictionary<ResticFile, long> stored,
        List<VolumeSnapshot> snapshots,
        string part,
        KnownDamage earlier,
        CancellationToken cancellationToken
    )
    {
        var needed = snapshots
            .Select(snapshot => new ResticFile(ResticFile.Snapshots, snapshot.Snapshot))
            .Prepend(ResticFile.Configuration);
        var damage = needed.Except(stored.Keys).ToList() is [var missing, ..]
            ? ResticCheck.Damaged(restic.Files, $"{missing} is missing")
            : await earlier.RecheckAsync(restic.Files, stored.Keys, cancellationToken)
                ?? await ResticCheck.RunAsync(restic, part, cancellationToken);
        return damage is null ? [] : ResticCheck.ForEach(snapshots, damage);
    }

    // A proof takes no lease, so a prune may remove files that the check has listed.
    private async Task<bool> WasPrunedAsync(
        LocalRestic restic,
        IEnumerable<ResticFile> before,
        CancellationToken cancellationToken
    ) =>
        before.Except((await restic.Files.ListAsync(null, cancellationToken)).Keys).Any()
        || await source.Reader.Store.FindAsync(source.Reader.Layout.Manifest(source.Point.Id), cancellationToken)
            is null;

    private async Task RestoreAsync(
        LocalRestic restic,
        VolumeSnapshot snapshot,
        List<SnapshotFile> sample,
        string folder,
        CancellationToken cancellationToken
    )
    {
        if (sample.Count == 0)
        {
            return;
        }

        var host = new LocalHost("this machine", clock);
        try
        {
            var result = await RestoredFiles.RestoreAsync(
                restic,
                snapshot,
                "",
                sample.Select(file => file.Path),
                folder,
                cancellationToken
            );
            await RestoredFiles.OpenUpAsync(host, folder);
            if (
                !result.Succeeded
                || !sample.TrueForAll(file =>
                    new FileInfo(Path.Combine(folder, file.Path)) is { Exists: true } restored
                    && restored.Length == file.Size
                )
            )
            {
                throw restic.Failure($"restore a sample of {snapshot.Name}", result);
            }
        }
        finally
        {
            await RestoredFiles.RemoveAsync(host, folder);
        }
    }
}
