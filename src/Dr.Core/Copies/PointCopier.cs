using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Leases;
using Dr.Locks;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Retention;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies the points of one cluster, with their proofs and holds, and its drill reports. Needs no identity.</summary>
/// <remarks>The two stores are its only state, so the next run resumes a killed one. It never changes the source.</remarks>
/// <param name="policy">The target's.</param>
/// <param name="leases">The target's. The lease keeps a prune from removing what is not committed yet.</param>
public sealed class PointCopier(ObjectCopier objects, RetentionPolicy policy, StoreLeases leases, TimeProvider clock)
{
    private readonly Catalog _source = new(objects.Source, objects.From, objects.Trusted);

    private readonly RecordCopier _records = new(objects);
    private readonly OriginalCheck _originals = new(objects, clock);

    public IReadOnlyList<ISharedObjects> Shared { get; init; } = [];

    /// <summary>The name of the target in dr.yaml, for the commands in hints.</summary>
    public required string TargetName { get; init; }

    /// <summary>Determines the points that the segments of the source start from; null if there are none.</summary>
    public SegmentRetention? Segments { get; init; }

    /// <summary>The newest point that the target was seen to have; null before the first listing, or if it has none.</summary>
    public RecoveryPointId? Newest { get; private set; }

    /// <summary>Null if points that disappear from the target are not reported.</summary>
    public KnownPoints? Known { get; init; }

    /// <summary>The points that have disappeared from the target, also if the run has failed since; null if there are none.</summary>
    public Finding? Vanished { get; private set; }

    /// <summary>The points of the source that were not copied, because their manifest is damaged or lost.</summary>
    public IReadOnlyList<Finding> Unreadable { get; private set; } = [];

    /// <summary>Whether <see cref="Vanished"/> is known.</summary>
    public bool HasListed { get; private set; }

    private Catalog Target => field ??= new(objects.Target, objects.To, objects.Trusted, Shared);

    /// <exception cref="StoreException">One of the stores failed.</exception>
    /// <exception cref="LeaseHeldException">Another run holds the target's lease.</exception>
    public async Task<CopyReport> RunAsync(CancellationToken cancellationToken)
    {
        var target = await ListTargetAsync(cancellationToken);
        // Listed before the shared objects, which therefore include all that these points need.
        var source = await _source.ListAsync(cancellationToken);
        Unreadable =
        [
            .. source.Findings.Where(finding =>
                finding.Severity == Severity.Critical
                && !source.Ids.Concat(target.Ids).Any(id => $"{id}" == finding.Subject)
            ),
        ];
        var missing = CopySelection.Missing(source, target);
        var wanted = missing.Count == 0 ? [] : await WantedAsync(missing, source, target, cancellationToken);
        var needsSharedData = wanted.Exists(point => point.HasSharedData) || await LacksSharedAsync(cancellationToken);
        // Records are written without a lease.
        await using var lease =
            wanted.Count > 0 || needsSharedData ? await leases.AcquireAsync("copy", cancellationToken) : null;
        await using var dataLease = needsSharedData
            ? await leases.ForSharedData().AcquireAsync("copy", cancellationToken)
            : null;
        await SweepAsync(lease, cancellationToken);
        var report = needsSharedData ? await CopySharedAsync(cancellationToken) : new CopyReport();
        // A proof must not vouch for a point whose shared objects the target lacks.
        var mayVouch = report.Findings.Count == 0;
        report = report.Add(await CopyRecordsAsync(source, target, mayVouch, cancellationToken));
        foreach (var point in wanted)
        {
            report = report.Add(await TryCopyAsync(point, lease!, mayVouch, cancellationToken));
        }

        // What counts is what the target has now, not what was sent.
        target = lease is null ? target : await ListTargetAsync(cancellationToken);
        return report with
        {
            Expired = missing.Count - wanted.Count,
            Findings =
            [
                .. report.Findings,
                .. CopyReport.OfIncomplete(target, source, objects.To, TargetName),
                .. ArchivedObjects.Findings(target.Points.Select(entry => (entry.Point.Id, entry.Archived))),
            ],
        };
    }

    private async Task<CatalogListing> ListTargetAsync(CancellationToken cancellationToken)
    {
        var target = await Target.ListAsync(cancellationToken);
        Newest = target.Points.FirstOrDefault(entry => entry.IsComplete)?.Point.Id;
        Vanished = Known is null ? null : await Known.CheckAsync(target.Ids, cancellationToken);
        HasListed = true;
        return target;
    }

    private async Task<List<RecoveryPoint>> WantedAsync(
        List<CatalogEntry> missing,
        CatalogListing source,
        CatalogListing target,
        CancellationToken cancellationToken
    )
    {
        var now = clock.GetUtcNow();
        var rest = new RetentionFacts([], [], [], await _source.ReadHoldsAsync(cancellationToken))
        {
            Chains = Segments is null ? [] : await Segments.PlanAsync(_source, now, cancellationToken),
        };
        var kept = CopySelection.Kept(objects.From.Cluster, source.Points.Concat(target.Points), rest, policy, now);
        return [.. missing.Select(entry => entry.Point).Where(point => kept.Contains(point.Id))];
    }

    private ValueTask<bool> LacksSharedAsync(CancellationToken cancellationToken) =>
        Shared
            .ToAsyncEnumerable()
            .AnyAsync(
                async (shared, stop) => (await new SharedCopier(objects, shared).MissingAsync(stop)).Count > 0,
                cancellationToken
            );

    // The sweep only saves space, and the target's account may lack the permission.
    private Task SweepAsync(Lease? lease, CancellationToken cancellationToken) =>
        lease is null
            ? Task.CompletedTask
            : new UnfinishedPutsSweep(objects.Target, objects.To.Root).RunAsync(cancellationToken);

    private async Task<CopyReport> CopySharedAsync(CancellationToken cancellationToken)
    {
        var report = new CopyReport();
        foreach (var shared in Shared)
        {
            report = report.Add(await new SharedCopier(objects, shared).RunAsync(cancellationToken));
        }

        return report;
    }

    /// <summary>Brings the records of the points that the target already has up to date.</summary>
    private async Task<CopyReport> CopyRecordsAsync(
        CatalogListing source,
        CatalogListing target,
        bool mayVouch,
        CancellationToken cancellationToken
    )
    {
        var holds = await MissingByPointAsync(objects.From.HoldsPrefix);
        var proofs = await MissingByPointAsync(objects.From.ProofsPrefix);
        var findings = new List<Finding>();
        foreach (var (copy, original) in target.Points.Join(source.Points, IdOf, IdOf, (one, other) => (one, other)))
        {
            await _records.CopyAsync(holds[IdOf(copy)], null, cancellationToken);
            // A later proof of the original would hide that the copy is damaged.
            if (CopySelection.HasFailedInTarget(copy, original))
            {
                findings.Add(CopyReport.OfFailedCheck(copy, objects.Target.Description, TargetName));
                continue;
            }

            await CopyProofsAsync(
                original.Point,
                proofs[IdOf(copy)],
                mayVouch && copy.LostSize == 0,
                cancellationToken
            );
        }

        var drills = await _records.MissingAsync(objects.From.DrillsPrefix, cancellationToken);
        await _records.CopyAsync(drills, null, cancellationToken);
        return new CopyReport { Findings = findings };

        static RecoveryPointId IdOf(CatalogEntry entry) => entry.Point.Id;

        async Task<ILookup<RecoveryPointId?, ObjectKey>> MissingByPointAsync(string prefix) =>
            (await _records.MissingAsync(prefix, cancellationToken)).ToLookup(key => StoreLayout.PointOf(prefix, key));
    }

    // A failed proof applies to the copy too, unless the cause is damage to the original's bytes or to its shared data.
    private Task CopyProofsAsync(
        RecoveryPoint point,
        IEnumerable<ObjectKey> keys,
        bool mayVouch,
        CancellationToken cancellationToken
    ) =>
        _records.CopyAsync(
            keys,
            async content =>
                Proof.Parse(content, $"a proof of {point.Id}") is var proof && proof.Passed
                    ? mayVouch
                    : proof.Level != ProofLevel.Stored
                        && !IsFailureOfSharedData(proof)
                        && await _originals.IsIntactAsync(point, cancellationToken),
            cancellationToken
        );

    private bool IsFailureOfSharedData(Proof proof) =>
        proof.Findings.Where(finding => finding.IsDamage).ToList() is [_, ..] damage
        && damage.TrueForAll(finding => Shared.Any(shared => shared.Source == finding.Subject));

    private async Task<CopyReport> TryCopyAsync(
        RecoveryPoint point,
        Lease lease,
        bool mayVouch,
        CancellationToken cancellationToken
    )
    {
        if (_originals.DamageOf(point.Id) is { } known)
        {
            return CopyReport.Of($"{point.Id}", known);
        }

        var step = $"copy/{point.Id}";
        objects.Progress.Report(new RunEvent(step, RunEventKind.Started, $"copy {point.Id}"));
        var report = await CopyOrReportAsync();
        objects.Progress.Report(
            report is { Points: [], Findings: [var finding] }
                ? new RunEvent(step, RunEventKind.Failed, finding.Message)
                : new RunEvent(step, RunEventKind.Ended, report.Points.Count > 0 ? "copied" : "pruned meanwhile")
        );
        return report;

        async Task<CopyReport> CopyOrReportAsync()
        {
            try
            {
                return await CopyAsync(point, lease, mayVouch, cancellationToken);
            }
            catch (IntegrityException damage)
            {
                return CopyReport.Of(
                    $"{point.Id}",
                    damage.IsStoreFault ? damage : _originals.Remember(point.Id, damage)
                );
            }
            catch (StoreException missing) when (missing.Kind == StoreErrorKind.NotFound)
            {
                // A prune removes the manifest first.
                return await objects.Source.FindAsync(objects.From.Manifest(point.Id), cancellationToken) is null
                    ? new CopyReport()
                    : CopyReport.Of($"{point.Id}", new IntegrityException(missing.Message, missing.Hint));
            }
        }
    }

    private async Task<CopyReport> CopyAsync(
        RecoveryPoint point,
        Lease lease,
        bool mayVouch,
        CancellationToken cancellationToken
    )
    {
        var from = objects.From;
        var bytes = 0L;
        var manifest = await objects.ReadSignedAsync(from.Manifest(point.Id), cancellationToken);
        foreach (var entry in Manifest.Parse(manifest.Content, $"the manifest of {point.Id}").Objects())
        {
            bytes += await objects.CopyAsync(from.InPoint(point.Id, entry.Key), entry.StoredDigest, cancellationToken);
        }

        // Holds come before the manifest, so that no prune sees the point without them.
        var holds = await _records.MissingAsync($"{from.HoldsPrefix}{point.Id}/", cancellationToken);
        await _records.CopyAsync(holds, null, cancellationToken);
        var locks = new PointLocks(objects.Target, objects.To, Shared, clock) { Original = (objects.Source, from) };
        var unlocked = await locks.LockAsync(point.Manifest, cancellationToken);
        await lease.RefuseLostAsync(cancellationToken);
        await objects.PutSignedAsync(from.Manifest(point.Id), manifest, cancellationToken);
        Newest = Newest > point.Id || !mayVouch ? Newest : point.Id;
        var proofs = await _records.MissingAsync($"{from.ProofsPrefix}{point.Id}/", cancellationToken);
        await CopyProofsAsync(point, proofs, mayVouch, cancellationToken);
        return new CopyReport
        {
            Points = [point.Id],
            Bytes = bytes,
            Findings = unlocked is null ? [] : [unlocked],
        };
    }
}
