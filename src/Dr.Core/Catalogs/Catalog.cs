using Dr.Drills;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Lists the points of one cluster and their proofs. The store is the only source of truth, so there is no index to lose.</summary>
/// <remarks>
/// Every call lists the store again and so sees recent changes by other instances. Repeated calls cost only that listing: documents
/// that were already read and verified are cached.
/// </remarks>
public sealed class Catalog(
    IObjectReader reader,
    StoreLayout layout,
    IReadOnlyList<TrustedKey> trusted,
    IReadOnlyList<ISharedObjects>? shared = null
)
{
    // Each point and each proof takes two round trips. With this concurrency, a year of points lists in seconds from a remote store.
    private const int AtOnce = 16;

    private volatile ReadOnce<RecoveryPointId, PointReading> _points = new(reading =>
        reading.Entry is { Refusal: null }
    );
    private readonly ReadOnce<string, ILookup<RecoveryPointId, Hold>> _holds = new(_ => true);
    private readonly ReadOnce<string, DrillListing> _drills = new(reading => reading.IsComplete);

    public IReadOnlyList<TrustedKey> Trusted => trusted;

    public StoreLayout Layout => layout;

    /// <summary>Takes over the cache of another catalog of the same cluster. A listing cannot reveal bit rot, which keeps size and time.</summary>
    public void Adopt(Catalog other)
    {
        // The nightly job rereads all points. Without sharing, a fleet would be in memory twice until the old objects are collected.
        other._points.Share(_points, PointReading.IsEquivalent);
        _points = other._points;
    }

    /// <exception cref="StoreException">
    /// The listing failed, or the store failed to return several points or all of them.
    /// </exception>
    public async Task<CatalogListing> ListAsync(CancellationToken cancellationToken)
    {
        var documents = await ListedObjects.ReadAsync(reader, layout.PointsPrefix, cancellationToken);
        var proofs = await ListedObjects.ReadAsync(reader, layout.ProofsPrefix, cancellationToken);
        return await ListAsync(documents, proofs, cancellationToken);
    }

    /// <summary>Reads the points in <paramref name="documents"/>, which were listed before <paramref name="proofs"/>.</summary>
    public async Task<CatalogListing> ListAsync(
        Dictionary<RecoveryPointId, ListedObjects> documents,
        Dictionary<RecoveryPointId, ListedObjects> proofs,
        CancellationToken cancellationToken
    )
    {
        var committed = Committed(documents);
        _points.Keep(committed.ToHashSet());
        var found = new List<PointReading>();
        foreach (var batch in committed.Chunk(AtOnce))
        {
            found.AddRange(await Task.WhenAll(batch.Select(InspectAsync)));
            PointReading.RefusalsOf(found).ThrowIfAway();
        }

        // One unreadable object affects only its point, but a store that returns no point at all must not look empty.
        if (
            found.TrueForAll(reading => reading.Entry is null)
            && found.Find(reading => reading.Refusal is not null) is { } refused
        )
        {
            throw refused.Refusal!;
        }

        // Checked again because a point may have been committed between the two listings.
        var lost = await documents
            .Keys.Except(committed)
            .Where(id =>
                ProofLog.ProofOfBackup(proofs.GetValueOrDefault(id)?.Documents.Select(entry => entry.Key) ?? [])
                    is not null
            )
            .OrderDescending()
            .ToAsyncEnumerable()
            .Where(async (id, stop) => !await HasManifestAsync(id, stop))
            .ToListAsync(cancellationToken);
        var listing = new CatalogListing(
            [.. found.Select(reading => reading.Entry).OfType<CatalogEntry>()],
            [.. documents.Keys.Except(committed).Except(lost).OrderDescending()],
            [.. found.Select(reading => reading.Finding).OfType<Finding>(), .. lost.Select(CatalogListing.ManifestLost)]
        )
        {
            Lost = lost,
            Refused =
            [
                .. committed.Zip(found).Where(pair => pair.Second.Refusal is not null).Select(pair => pair.First),
            ],
        };
        listing = await ClusterRelease.AddReplacedAsync(listing, reader, layout, trusted, cancellationToken);
        listing = await ArchivedObjects.MarkAsync(reader, listing, documents, cancellationToken);
        return await new SharedDataCheck(reader, layout, shared ?? []).ApplyAsync(listing, cancellationToken);

        async Task<PointReading> InspectAsync(RecoveryPointId id)
        {
            var listed = documents[id];
            var proofObjects = proofs.GetValueOrDefault(id)?.Documents ?? [];
            var reading = await _points.ReadAsync(
                id,
                listed.Documents.Concat(proofObjects),
                () => ReadAsync(id, proofObjects, cancellationToken)
            );
            return reading.Entry is { } entry && listed.SealedSize != entry.Point.StoredSize
                ? await CountAsync(reading, entry, cancellationToken)
                : reading;
        }
    }

    /// <summary>The newest readable point and all others since a time, newest first. Does not read older points or proofs.</summary>
    public async Task<IReadOnlyList<RecoveryPoint>> ReadRecentAsync(
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var found = new List<PointReading>();
        foreach (var id in Committed(await ListedObjects.ReadAsync(reader, layout.PointsPrefix, cancellationToken)))
        {
            if (id.Time < since && found.Exists(reading => reading.Entry is not null))
            {
                break;
            }

            var next = await ReadAsync(id, [], cancellationToken);
            // The start time is checked too: after one future-dated point, all later ids are in the future.
            if (next.Entry?.Point.StartedAt < since && found.Exists(reading => reading.Entry is not null))
            {
                break;
            }

            found.Add(next);
            PointReading.RefusalsOf(found).ThrowIfAway();
        }

        return [.. found.Select(reading => reading.Entry).OfType<CatalogEntry>().Select(entry => entry.Point)];
    }

    /// <summary>One finding for each damaged or missing proof of a point.</summary>
    public async Task<IReadOnlyList<Finding>> CheckProofsAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var entries = await reader
            .ListAsync($"{layout.ProofsPrefix}{point.Id}/", cancellationToken)
            .ToListAsync(cancellationToken);
        var proofs = await new ProofLog(layout, trusted).ReadAsync(reader, point, entries, cancellationToken);
        return
        [
            .. proofs.Damaged.Select(proof => proof.ToFinding(point, proofs.Valid)),
            .. proofs.Refusal is { } refusal ? [InDoubt(point.Id, refusal)] : Array.Empty<Finding>(),
        ];
    }

    /// <summary>The holds in force, oldest first.</summary>
    public async Task<ILookup<RecoveryPointId, Hold>> ReadHoldsAsync(CancellationToken cancellationToken) =>
        await _holds.ReadAsync(
            layout.HoldsPrefix,
            await reader.ListAsync(layout.HoldsPrefix, cancellationToken).ToListAsync(cancellationToken),
            () => new HoldLog(layout, trusted).ReadAsync(reader, cancellationToken)
        );

    /// <summary>The holds that were in force at the given time or later.</summary>
    public Task<ILookup<RecoveryPointId, Hold>> ReadHoldsAsync(
        DateTimeOffset since,
        CancellationToken cancellationToken
    ) => new HoldLog(layout, trusted).ReadAsync(reader, since, cancellationToken);

    /// <summary>The drills of the last year, if one is held each quarter; newest first.</summary>
    public async Task<IReadOnlyList<DrillReport>> ReadDrillsAsync(CancellationToken cancellationToken) =>
        (await ListDrillsAsync(cancellationToken)).Drills;

    /// <summary>The same, with the reports that were left out.</summary>
    public async Task<DrillListing> ListDrillsAsync(CancellationToken cancellationToken) =>
        await _drills.ReadAsync(
            layout.DrillsPrefix,
            await reader.ListAsync(layout.DrillsPrefix, cancellationToken).ToListAsync(cancellationToken),
            () => new DrillLog(layout, trusted).InspectAsync(reader, 4, cancellationToken)
        );

    /// <summary>Reads one point's manifest, and verifies its signature and that it matches its key.</summary>
    /// <exception cref="DrException">There is no such point (<see cref="ErrorCode.NoSuchPoint"/>).</exception>
    /// <exception cref="IntegrityException">No trusted key signed the manifest for this point and cluster.</exception>
    public async Task<RecoveryPoint> OpenAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        var key = layout.Manifest(id);
        byte[] bytes;
        try
        {
            bytes = await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                $"cluster {layout.Cluster} has no recovery point {id} in {reader.Description}",
                "run `dr-restore list` to see the available points",
                exception
            );
        }

        var manifest = Manifest.Parse(bytes, $"the manifest of {id}");
        // Reuses the existing strings, because a service that monitors a fleet caches thousands of points.
        return manifest.Id == id && manifest.Cluster == layout.Cluster
            ? new RecoveryPoint(manifest with { Id = id, Cluster = layout.Cluster }, bytes)
            : throw new IntegrityException(
                $"the manifest at {key} belongs to point {manifest.Id} of cluster {manifest.Cluster}",
                "objects were moved in the store; use another point and find out who moved them"
            );
    }

    private async Task<PointReading> ReadAsync(
        RecoveryPointId id,
        IReadOnlyList<ObjectEntry> proofObjects,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var point = await OpenAsync(id, cancellationToken);
            var proofs = await new ProofLog(layout, trusted).ReadAsync(reader, point, proofObjects, cancellationToken);
            var entry = new CatalogEntry(point, proofs.State, proofs.Valid)
            {
                Refusal = proofs.Refusal,
                DamagedProofs = proofs.Damaged,
            };
            return new PointReading(
                entry,
                proofs.Refusal is { } refusal ? InDoubt(id, refusal) : entry.OpenDamage?.ToFinding(point, proofs.Valid),
                null
            );
        }
        catch (DrException exception) when (exception.Code != ErrorCode.KeyMissing)
        {
            // A prune may have removed the point since the listing. If the store is unavailable, this call fails too.
            return await HasManifestAsync(id, cancellationToken)
                ? new PointReading(
                    null,
                    Finding.Of(Severity.Critical, Codes.Point.Unreadable, $"{id}", exception),
                    exception as StoreException
                )
                : new PointReading(null, null, null);
        }
    }

    /// <summary>Rechecks a point whose listed size differs from its manifest. Proofs only show what existed when they were made.</summary>
    private async Task<PointReading> CountAsync(
        PointReading reading,
        CatalogEntry entry,
        CancellationToken cancellationToken
    )
    {
        var point = entry.Point;
        // Listed again because the point may have been committed during the first listing. Its objects precede its manifest, so all exist now.
        var there = await reader
            .ListAsync($"{layout.PointsPrefix}{point.Id}/", cancellationToken)
            .ToListAsync(cancellationToken);
        // Compared by key: artifacts left by a failed source must not make up for lost ones.
        var keys = point.Manifest.Objects().Select(stored => layout.InPoint(point.Id, stored.Key)).ToHashSet();
        var lost = point.StoredSize - there.Where(stored => keys.Contains(stored.Key)).Sum(stored => stored.Size);
        // A prune removes the manifest first, and may have started since the listing.
        return !there.Exists(stored => stored.Key == layout.Manifest(point.Id)) ? new PointReading(null, null, null)
            : lost > 0 ? reading with { Entry = entry with { OwnState = PointState.Suspect, LostSize = lost } }
            : reading;
    }

    private static Finding InDoubt(RecoveryPointId id, StoreException refusal) =>
        new(
            Severity.Warning,
            Codes.Point.Unread,
            $"{id}",
            $"the store did not return a proof of {id}, so its state may be better or worse than shown: {refusal.Message}",
            refusal.Hint
        );

    // Newest first.
    private List<RecoveryPointId> Committed(Dictionary<RecoveryPointId, ListedObjects> documents) =>
        [
            .. documents
                .Where(point => point.Value.Documents.Exists(entry => entry.Key == layout.Manifest(point.Key)))
                .Select(point => point.Key)
                .OrderDescending(),
        ];

    private async Task<bool> HasManifestAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        var manifest = layout.Manifest(id);
        var there = await reader.ListAsync($"{manifest}", cancellationToken).ToListAsync(cancellationToken);
        return there.Exists(entry => entry.Key == manifest);
    }
}
