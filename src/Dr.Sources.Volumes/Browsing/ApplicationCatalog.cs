using Dr.Catalogs;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Protection;
using Dr.Signing;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Proving;
using Dr.Stores;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>The namespaces with volumes, from the manifests and the captures.</summary>
internal sealed class ApplicationCatalog(
    EngineCatalog engines,
    IObjectReader store,
    StoreLayout layout,
    IReadOnlyList<TrustedKey> trusted
) : IApplicationCatalog
{
    private const int AtOnce = 8;
    private const string LeftOutPrefix = $"{VolumesFacts.Source}/";

    private readonly CaptureLog _log = new(store, layout, trusted);

    public IReadOnlyList<StoredApplication> ListIn(RecoveryPoint point)
    {
        var manifest = point.Manifest;
        var facts = VolumesFacts.Of(manifest);
        var snapshots = facts.Snapshots.ToLookup(snapshot => snapshot.Application());
        var findings = manifest.Findings.ToLookup(StoredApplication.NameIn);
        var leftOut = manifest
            .LeftOut.Where(left => left.What.StartsWith(LeftOutPrefix, StringComparison.Ordinal))
            .Select(left => new StoredClaim(left.What[LeftOutPrefix.Length..], 0, 0, null, left.Why)
            {
                IsLeftOut = true,
            })
            .ToLookup(claim => StoredApplication.NameIn(claim.Name));
        var applications =
            from name in findings.Select(same => same.Key).OfType<string>().Union(snapshots.Select(same => same.Key))
            where name != VolumeSnapshot.Unbound
            select Compose(
                name,
                [.. snapshots[name]],
                [.. findings[name]],
                leftOut[name],
                facts.Captures?.Since ?? point.StartedAt
            );
        return [.. applications.Where(application => application.Claims.Any(claim => !claim.IsLeftOut))];
    }

    public async Task<IReadOnlyList<StoredApplication>> ListNewestAsync(
        RecoveryPoint point,
        CancellationToken cancellationToken
    )
    {
        var facts = VolumesFacts.Of(point.Manifest);
        var applications = ListIn(point).ToDictionary(application => application.Name);
        var later = (await _log.ListAsync(null, cancellationToken))
            .Select(entries => entries.First())
            .Where(entry => entry.Namespace != VolumeSnapshot.Unbound && entry.IsAfter(point, facts));
        foreach (var batch in later.Chunk(AtOnce))
        {
            var updated = await Task.WhenAll(
                batch.Select(entry =>
                    UpdateAsync(
                        applications.GetValueOrDefault(entry.Namespace) ?? new(entry.Namespace, [], [], []),
                        entry,
                        cancellationToken
                    )
                )
            );
            Array.ForEach(updated, application => applications[application.Name] = application);
        }

        return [.. applications.Values.Where(application => application.Claims.Count + application.Findings.Count > 0)];
    }

    public async Task<IReadOnlyList<ApplicationBackup>> ListBackupsAsync(
        string application,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var history = listing.DatabaseHistory();
        var backups = new List<ApplicationBackup>();
        var inPoints = new HashSet<RecoveryPointId?>();
        foreach (var entry in listing.Points.Where(entry => entry.Point.HasSharedData))
        {
            var point = entry.Point;
            var facts = VolumesFacts.Of(point.Manifest);
            var snapshots = facts.Snapshots.Where(snapshot => snapshot.Application() == application).ToList();
            if (snapshots.Count == 0)
            {
                continue;
            }

            var damaged = history
                .FailedIn(point.Id)
                .FirstOrDefault(database => StoredApplication.NameIn(database.Name) == application);
            var problem = (entry.State, damaged) switch
            {
                (PointState.Suspect, _) => "the point did not pass its last check",
                (_, not null) => $"{damaged.Name} is damaged",
                _ => ProblemIn(
                    snapshots,
                    point.Manifest.Findings.Where(finding => StoredApplication.NameIn(finding) == application)
                ),
            };
            inPoints.Add(facts.Captures?.Ids.GetValueOrDefault(application));
            var time = snapshots.Min(snapshot => MomentOf(snapshot, facts.Captures?.Since ?? point.StartedAt));
            backups.Add(new(time, point.Id, entry.State.Word(), snapshots.Sum(snapshot => snapshot.Bytes), problem));
        }

        // A restore at a time starts from a point before it.
        var first = listing.UsableSince().Min(point => (DateTimeOffset?)point.Time);
        var own = (await _log.ListAsync(application, cancellationToken))[application]
            .Where(entry => entry.Kind != CaptureKind.Failed && entry.StartedAt > first)
            .Where(entry => entry.Kind != CaptureKind.Point || !inPoints.Contains(entry.Id));
        foreach (var batch in own.Chunk(AtOnce))
        {
            backups.AddRange(
                await Task.WhenAll(batch.Select(entry => DescribeAsync(entry, listing, cancellationToken)))
            );
        }

        return [.. backups.OrderByDescending(backup => backup.Time)];
    }

    private static string? ProblemIn(IEnumerable<VolumeSnapshot> snapshots, IEnumerable<Finding> findings) =>
        findings
            .Where(finding => finding.IsDegrading)
            .Select(finding => $"{finding.Code}: {finding.Subject}")
            .Concat(snapshots.Where(snapshot => snapshot.IsPending).Select(_ => "its backup had not ended"))
            .FirstOrDefault();

    // It also has the released volumes of its namespace, and a restore does not use those.
    private static List<VolumeSnapshot> ClaimsIn(NamespaceCapture capture) =>
        [.. capture.Snapshots().Where(snapshot => !snapshot.IsUnbound())];

    private static IEnumerable<Finding> FindingsIn(NamespaceCapture capture) =>
        capture.AllFindings().Where(finding => StoredApplication.NameIn(finding) != VolumeSnapshot.Unbound);

    private async Task<ApplicationBackup> DescribeAsync(
        CaptureEntry entry,
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var kind = entry.Kind == CaptureKind.Manual ? "manual" : "scheduled";
        if (await FindCompleteAsync(entry, cancellationToken) is not { } capture)
        {
            return new(entry.CompletedAt, null, kind, 0, "it is damaged, archived or not trusted");
        }

        var start = listing.Points.FirstOrDefault(point => point.Point.CompletedAt <= capture.ExactTime());
        var problem = (start?.State, capture.PrecedesRollback) switch
        {
            (PointState.Suspect, _) => "the point before it did not pass its last check",
            (_, true) => "the state before a rollback; use the command in its report",
            _ => ProblemIn([], FindingsIn(capture)),
        };
        return new(capture.ExactTime(), null, kind, ClaimsIn(capture).Sum(snapshot => snapshot.Bytes), problem);
    }

    private async Task<StoredApplication> UpdateAsync(
        StoredApplication inPoint,
        CaptureEntry entry,
        CancellationToken cancellationToken
    )
    {
        if (await FindCompleteAsync(entry, cancellationToken) is not { } capture)
        {
            var damage = new Finding(
                Severity.Warning,
                Codes.Volumes.Damaged,
                $"{inPoint.Name}/*",
                $"its backup of {HumanText.Time(entry.CompletedAt)} is damaged or archived, or no trusted key has signed it",
                $"run `dr-service backup {layout.Cluster} --namespace {inPoint.Name}`"
            );
            return inPoint with { Findings = [.. inPoint.Findings, damage], IsAfterPoint = true };
        }

        // A capture does not know the claims that Dr never copies.
        var unprotected = inPoint.Findings.Where(finding =>
            finding.Code == Codes.Volumes.NotProtected && capture.Volumes.All(volume => volume.Name != finding.Subject)
        );
        var application = capture.Volumes.All(volume => StoredApplication.NameIn(volume.Name) != inPoint.Name)
            ? inPoint
            : Compose(
                inPoint.Name,
                ClaimsIn(capture),
                [.. FindingsIn(capture), .. unprotected],
                inPoint.Claims.Where(claim => claim.IsLeftOut),
                capture.StartedAt
            );
        return application with { IsAfterPoint = true };
    }

    /// <returns>Null if it cannot be read, or if the store lacks one of its snapshots.</returns>
    private async Task<NamespaceCapture?> FindCompleteAsync(CaptureEntry entry, CancellationToken cancellationToken)
    {
        NamespaceCapture? capture;
        try
        {
            capture = await _log.FindAsync(entry, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsArchived)
        {
            return null;
        }

        foreach (var snapshot in capture?.Snapshots() ?? [])
        {
            var files = new ResticFiles(store, layout, snapshot.Repository);
            if (await files.FindSizeAsync(new(ResticFile.Snapshots, snapshot.Snapshot), cancellationToken) is null)
            {
                return null;
            }
        }

        return capture is { IsRepositoryLost: false } ? capture : null;
    }

    /// <param name="startedAt">Of the backup, which has found that no pod has used its idle claims since their snapshots.</param>
    private static DateTimeOffset MomentOf(VolumeSnapshot snapshot, DateTimeOffset startedAt) =>
        snapshot is { IsStale: false, IsPending: false, IdleDigest: not null } && snapshot.CapturedAt < startedAt
            ? startedAt
            : snapshot.CapturedAt;

    private StoredApplication Compose(
        string name,
        List<VolumeSnapshot> snapshots,
        List<Finding> findings,
        IEnumerable<StoredClaim> leftOut,
        DateTimeOffset startedAt
    )
    {
        var stored =
            from snapshot in snapshots
            select new StoredClaim(
                snapshot.Name,
                snapshot.Bytes,
                snapshot.Files,
                MomentOf(snapshot, startedAt),
                snapshot.IsStale ? "its last backup has failed" : VolumeSnapshot.Describe(snapshot.Consistency)
            );
        var missing =
            from finding in findings
            where finding.Code is Codes.Volumes.NotCaptured or Codes.Volumes.NotProtected or Codes.Volumes.Pending
            select new StoredClaim(finding.Subject, 0, 0, null, finding.Message);
        return new(
            name,
            [.. stored.Concat(missing).Concat(leftOut).DistinctBy(claim => claim.Name)],
            [.. StoredDatabase.RowsOf(new(snapshots, 0), engines)],
            findings
        );
    }
}
