using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Retention;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Removes the expired captures of a store, and prunes each repository that has something to remove.</summary>
internal sealed class SnapshotPruning(VolumeTools tools, SourceStorage storage, RepositoryObjects objects) : ISharedData
{
    private const string Purpose = "prune of volume data";

    private readonly WorkMarkers _markers = new(storage, tools.Random);
    private readonly NamedSnapshots _named = new(storage);
    private List<TimelineRetention> _planned = [];
    private HashSet<Digest>? _inPrimary;

    private TimelineReader Timelines => field ??= new(storage.Store, storage.Layout, storage.Trusted());

    public async Task<ApplicationNeeds> FindNeedsAsync(
        RetentionPolicy policy,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        _planned = await PlanAsync(policy, listing, cancellationToken);
        return ApplicationNeeds.Join(_planned.ConvertAll(retention => retention.Needs));
    }

    public Task<IReadOnlyList<Finding>> ExpireAsync(
        CatalogListing listing,
        Lease lease,
        CancellationToken cancellationToken
    ) =>
        TryAsync(async () =>
        {
            var findings = await RemoveLogsAsync(cancellationToken);
            var expired = _planned
                .SelectMany(retention => retention.Expired)
                .OrderBy(entry => entry.CompletedAt)
                .ToList();
            if (expired.Count > 0)
            {
                // An unreadable point may be the one that decides.
                NamedSnapshots.PointsIn(listing);
                var inPrimary = await InPrimaryAsync(cancellationToken);
                expired.RemoveAll(entry => inPrimary.Contains(entry.Digest));
            }
            if (expired.Count > 0)
            {
                // A prune that is removing data relies on the captures that it has not read yet.
                await using var shared = await storage.Leases.ForSharedData().AcquireAsync(Purpose, cancellationToken);
                await new CaptureRemoval(storage).RemoveAsync(expired, lease, cancellationToken);
            }
            return findings;
        });

    public Task<IReadOnlyList<Finding>> PruneAsync(CancellationToken cancellationToken) =>
        TryAsync(() => PruneAllAsync(cancellationToken));

    private async Task<List<TimelineRetention>> PlanAsync(
        RetentionPolicy policy,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var timelines = await Timelines.ReadWithLogsAsync(listing, timeline => timeline.Captures, cancellationToken);
        var context = new RetentionContext(listing, policy, storage.Clock.GetUtcNow());
        return timelines.ConvertAll(timeline => new TimelineRetention(timeline, context));
    }

    private async Task<IReadOnlyList<Finding>> RemoveLogsAsync(CancellationToken cancellationToken)
    {
        var decisions = new List<ChainDecision>();
        foreach (var log in _planned.SelectMany(retention => retention.Logs))
        {
            decisions.Add(new(log.Chain.Segments, log.Base?.Id, await FindFirstKeptAsync(log, cancellationToken)));
        }
        var retention = new SegmentRetention(storage.Layout, Timelines.Segments, (_, _) => null);
        return (
            await retention.RemoveAsync(storage.Store, decisions, storage.Clock.GetUtcNow(), cancellationToken)
        ).Findings;
    }

    private async Task<long> FindFirstKeptAsync(KeptLog log, CancellationToken cancellationToken)
    {
        if (log.From is null)
        {
            return log.IsExpired ? log.FirstOfCaptures ?? long.MaxValue : 0;
        }
        return (
            await Timelines.Segments.SeekAsync(log.Chain.Segments, log.Needs, cancellationToken) ?? log.Chain.Last
        ).Number;
    }

    private async Task<IReadOnlyList<Finding>> PruneAllAsync(CancellationToken cancellationToken)
    {
        if (
            !await storage
                .Store.ListAsync(storage.Layout.SharedPrefix(VolumesFacts.Source), cancellationToken)
                .AnyAsync(cancellationToken)
        )
        {
            return [];
        }

        // A later point takes its snapshots from these points or from a capture, and no capture is removed under this lease.
        await using var shared = await storage.Leases.ForSharedData().AcquireAsync(Purpose, cancellationToken);
        var points = NamedSnapshots.PointsIn(await storage.Catalog().ListAsync(cancellationToken));
        // Until a first backup has finished, the next attempt reuses what is there.
        if (points.Count == 0)
        {
            return [];
        }

        _named.Add(points);
        await _named.AddCapturesAsync(cancellationToken);
        var marked = (await _markers.ListAsync(null, cancellationToken))
            .Select(marker => marker.Repository)
            .ToHashSet();
        var findings = new List<Finding>();
        foreach (
            var listing in (
                await VolumesListing.ReadAsync(storage.Store, storage.Layout, cancellationToken)
            ).Repositories
        )
        {
            var isMarked = marked.Contains(RepositoryPath.NameOf(listing.Files.Repository));
            findings.AddRange(await TryAsync(() => PruneAsync(listing, isMarked, shared, cancellationToken)));
        }

        await _markers.RemoveEndedAsync(cancellationToken);
        return findings;
    }

    private async Task<IReadOnlyList<Finding>> PruneAsync(
        ResticListing listing,
        bool isMarked,
        Lease shared,
        CancellationToken cancellationToken
    )
    {
        var repository = listing.Files.Repository;
        _named.RequireKnown(repository);
        _named.RequireAllIn(listing);
        var inPrimary = await InPrimaryAsync(cancellationToken);
        var isTidy = listing.Unused.Count == 0 && !listing.ListsWithoutIndex.Concat(listing.IndexesWithoutList).Any();
        if (!isMarked && isTidy && Unwanted().Count == 0)
        {
            await RequireCompleteAsync(listing, cancellationToken);
            return [];
        }

        try
        {
            await using var lease = await new RepositoryLeases(storage).ForPruneAsync(repository, cancellationToken);
            var markers = await _markers.ListAsync(repository, cancellationToken);
            if (markers.Find(_markers.IsUnfinishedUpload) is { } upload)
            {
                return
                [
                    Postponed(repository, $"the next backup of namespace {upload.Owner} continues an interrupted copy"),
                ];
            }

            await _named.AddCapturesAsync(cancellationToken);
            _named.RequireKnown(repository);
            await shared.RefuseLostAsync(cancellationToken);
            var restic = new LocalRestic(
                tools,
                (await tools.RequireAsync(cancellationToken)).Program,
                listing.Files,
                await FindPasswordAsync(listing.Files, cancellationToken)
            );
            // Once the snapshots are gone, only a marker shows that an interrupted prune has left their data.
            markers =
                markers.Count > 0
                    ? markers
                    : [await _markers.BeginAsync(repository, WorkMarkers.Prune, cancellationToken)];
            var isDone = await new RepositoryPrune(tools, storage, restic, lease).RunAsync(
                Unwanted(),
                cancellationToken
            );
            await _markers.EndAsync(isDone ? markers : [], cancellationToken);
            return [];
        }
        catch (LeaseHeldException held)
        {
            return [Postponed(repository, held.Message)];
        }

        List<ResticFile> Unwanted() =>
            [.. _named.UnnamedIn(listing).Where(snapshot => !inPrimary.Contains(snapshot.Digest))];
    }

    // A lost pack keeps every point from expiring, so it is reported although restic has nothing to do.
    private async Task RequireCompleteAsync(ResticListing listing, CancellationToken cancellationToken)
    {
        // A repository has no index until its first backup has stored data.
        if (!listing.Of(ResticFile.Snapshots).Any())
        {
            return;
        }

        if (await objects.FindLossAsync(listing.Files, listing.Sizes, cancellationToken) is { } loss)
        {
            var damage = ResticCheck.Damaged(listing.Files, loss);
            throw new IntegrityException(damage.Message, damage.Hint!);
        }
    }

    // What the primary still has would be copied here again.
    private async Task<HashSet<Digest>> InPrimaryAsync(CancellationToken cancellationToken) =>
        _inPrimary ??= [
            .. (await storage.ListPrimaryAsync(objects, cancellationToken)).Select(stored => stored.Digest),
        ];

    // A machine that only prunes has no signing key, and one that only takes backups has no identity.
    private async Task<string> FindPasswordAsync(ResticFiles files, CancellationToken cancellationToken)
    {
        try
        {
            return await ResticPassword.FindAsync(storage, _named.PointsFor(files.Repository), cancellationToken)
                ?? ResticPassword.Derive(storage);
        }
        catch (KeyException exception)
        {
            throw new KeyException(
                $"cannot open {files.Description}: this machine has neither the signing key nor an identity of the points",
                "add an identity under identities in dr.yaml",
                exception
            );
        }
    }

    private Finding Postponed(string repository, string why) =>
        new(
            Severity.Notice,
            Codes.Volumes.NotPruned,
            $"{storage.Layout.Cluster}",
            $"{repository} is left to a later prune: {why}"
        );

    private async Task<IReadOnlyList<Finding>> TryAsync(Func<Task<IReadOnlyList<Finding>>> work)
    {
        try
        {
            return await work();
        }
        catch (DrException exception) when (exception is not LeaseHeldException)
        {
            return
            [
                new Finding(
                    Severity.Warning,
                    Codes.Volumes.NotPruned,
                    $"{storage.Layout.Cluster}",
                    $"the data of removed points may remain in the store: {exception.Message}",
                    exception.Hint
                ),
            ];
        }
    }
}
