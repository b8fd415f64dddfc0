using System.Text.Json.Nodes;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Retention;
using Dr.Sources.Volumes.Browsing;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Tests.Timelines;

/// <summary>A cluster with twenty applications, its store and a copy, one day at a time. The cluster is replaced once.</summary>
internal sealed class SimulatedSite
{
    public const int ReplacedOnDay = 150;
    public const int RestoredOnDay = 230;

    private static readonly DateTimeOffset s_start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly CreatedBy s_by = new("dr-service", "1", "host");

    private readonly Random _random;
    private readonly HashSet<string> _lost = [];
    private IReadOnlyList<ClusterLife> _lives = [];
    private VolumesFacts _facts = new([], 0);

    /// <param name="healthy">The number of an application that has no faults; null if all have.</param>
    public SimulatedSite(int seed, int? healthy = null, int size = 20)
    {
        _random = new(seed);
        Applications =
        [
            .. Enumerable
                .Range(0, size)
                .Select(number => new SimulatedApplication($"app{number}", (seed * 100) + number, number != healthy)),
        ];
    }

    public List<SimulatedApplication> Applications { get; }

    public SimulatedStore Primary { get; } = new(new RetentionPolicy());

    public SimulatedStore Copy { get; } =
        new(
            new RetentionPolicy
            {
                Daily = 5,
                Weekly = 4,
                Monthly = 3,
                Yearly = 0,
            }
        );

    public int Day { get; private set; } = -1;

    public DateTimeOffset Now { get; private set; }

    /// <summary>Null until the cluster is replaced.</summary>
    public RecoveryPointId? LastOfOldCluster => _lives.Count > 1 ? _lives[0].LastPoint : null;

    /// <summary>Whether its points are written as an earlier release did.</summary>
    public bool IsReleased { get; init; }

    private string ClusterUid => Day < ReplacedOnDay ? "old" : "new";

    public ApplicationOverview OverviewOf(SimulatedStore store)
    {
        var listing = store.List();
        return StoredTimelines.Overview(
            store.TimelinesOf(listing),
            new(listing, store.Policy, Now),
            BuiltInEngines.Catalog
        );
    }

    /// <summary>The events of a day, its point, and the captures after it.</summary>
    public void RunDay()
    {
        var midnight = s_start.AddDays(++Day);
        var isProven = _random.Next(12) > 0;
        var isSkipped = _random.Next(30) == 0 && Day is not (0 or ReplacedOnDay);
        foreach (var application in Applications)
        {
            Begin(application, midnight);
        }
        if (!isSkipped)
        {
            Commit(midnight.AddHours(2), isProven);
        }
        foreach (var application in Applications.Where(application => application.Exists))
        {
            Capture(
                application,
                midnight.AddHours(12),
                application.HasManualBackup ? CaptureKind.Manual : CaptureKind.Scheduled
            );
            if (application.Follow(midnight.AddHours(23), midnight.AddDays(1)) is { } segment)
            {
                Primary.Add(segment);
            }
        }
        Now = midnight.AddHours(23.5);
    }

    public bool HasLost(VolumeSnapshot snapshot) => _lost.Contains(snapshot.Snapshot);

    public void RunCopy() => Copy.CopyFrom(Primary, Now, isInterrupted: _random.Next(15) == 0);

    private void Begin(SimulatedApplication application, DateTimeOffset midnight)
    {
        application.BeginDay(midnight);
        if (Day == ReplacedOnDay)
        {
            application.Reinstall(midnight);
        }
        if (Day == RestoredOnDay)
        {
            application.RestoreFrom("old");
        }
        _ = application.HasLostPack
            ? Primary.LostPacks.Add(application.Name)
            : Primary.LostPacks.Remove(application.Name);
        if (
            application.LosesSnapshot
            && _facts.Snapshots.FirstOrDefault(snapshot => snapshot.Name == $"{application.Name}/files") is { } lost
        )
        {
            Primary.Snapshots.Remove(lost.Snapshot);
            _lost.Add(lost.Snapshot);
        }
        if (application.Follow(midnight.AddHours(1), midnight.AddHours(2).AddMinutes(1)) is { } segment)
        {
            Primary.Add(segment);
        }
    }

    private NamespaceCapture Capture(SimulatedApplication application, DateTimeOffset at, CaptureKind kind)
    {
        var capture = new NamespaceCapture
        {
            Id = SimulatedStore.IdAt(at),
            Cluster = SimulatedStore.Cluster,
            ClusterUid = ClusterUid,
            Namespace = application.Name,
            Kind = kind,
            StartedAt = at,
            CompletedAt = at.AddMinutes(1),
            PasswordId = "",
            SealedPassword = "",
            Volumes = application.Capture(at),
        };
        foreach (var snapshot in capture.Snapshots().Where(snapshot => !snapshot.IsStale))
        {
            Primary.Snapshots[snapshot.Snapshot] = snapshot.Repository;
        }
        Primary.Captures.Insert(
            0,
            CaptureBackup.Read(new(capture.Namespace, capture.Id, at, capture.CompletedAt, kind, ""), capture)
        );
        return capture;
    }

    private void Commit(DateTimeOffset at, bool isProven)
    {
        var present = Applications.FindAll(application => application.Exists);
        var captures = present.ConvertAll(application => Capture(application, at, CaptureKind.Point));
        var snapshots = captures.SelectMany(capture => capture.Snapshots()).ToList();
        _facts = new VolumesFacts(snapshots, 0, "")
        {
            ClusterUid = ClusterUid,
            Ended = EndedClaim.Between(_facts, snapshots, at),
            Captures = new(at, captures.ToDictionary(capture => capture.Namespace, capture => capture.Id), [], []),
        };
        var id = SimulatedStore.IdAt(at.AddMinutes(5));
        // The user gives up the claims that could not be restored, because they no longer exist.
        var settled = _lives.Select(life =>
            life.IsAwaited && Day > RestoredOnDay ? life with { RestoredAt = at } : life
        );
        _lives = ClusterLives.After([.. settled], ClusterUid, id, at);
        var losses = present
            .Where(application => application.HasLostPack)
            .Select(application => new Finding(
                Severity.Critical,
                Codes.Volumes.Damaged,
                $"{application.Name}/*",
                "lost"
            ));
        var manifest = ManifestOf(id, [.. captures.SelectMany(capture => capture.AllFindings()), .. losses]);
        var point = new RecoveryPoint(manifest, "{}"u8);
        Proof[] proofs = isProven ? [ProofOf(point, present)] : [];
        Primary.Points.Insert(0, (new CatalogEntry(point, PointStates.Of(proofs), proofs), manifest));
    }

    private Manifest ManifestOf(RecoveryPointId id, IReadOnlyList<Finding> findings) =>
        new()
        {
            Id = id,
            Cluster = SimulatedStore.Cluster,
            StartedAt = id.Time,
            CompletedAt = id.Time.AddMinutes(1),
            CreatedBy = s_by,
            SignedBy = "",
            Artifacts = [],
            Contents = new(ArtifactName.Parse("contents.json"), "", "", 0, Digest.Of([]), []),
            Sources = new JsonObject { [VolumesFacts.Source] = SourceFacts.ToJson(_facts) },
            Policy = new([VolumesFacts.Source]),
            LeftOut = [],
            Findings = findings,
            Lives = IsReleased ? null : _lives,
        };

    private static Proof ProofOf(RecoveryPoint point, List<SimulatedApplication> present) =>
        new()
        {
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = true,
            At = point.CompletedAt.AddHours(1),
            By = s_by,
            Findings = [],
            Databases = present.ConvertAll(application => new ProofRow(
                application.Database,
                application.HasDamagedDatabase ? SourceProofState.Failed : SourceProofState.Compared,
                false,
                ""
            )
            {
                Database = new("PostgreSQL", ""),
            }),
        };
}
