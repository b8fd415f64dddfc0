using System.Text.Json.Nodes;
using Dr.Catalogs;
using Dr.Core.Tests.Retention;
using Dr.Json;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Retention;

namespace Dr.Core.Tests.Schedules;

/// <summary>Simulates the listing of one cluster without a store, to test rules over years.</summary>
internal sealed class SimulatedStore(ClusterName cluster)
{
    private static readonly CreatedBy s_by = new("dr-test", "0", "test");
    private static readonly JsonObject s_sources = [];
    private static readonly ArtifactEntry s_contents = new(
        ArtifactName.Parse("contents.json"),
        "contents.json.zst.age",
        ArtifactEntry.ZstdAge,
        1,
        default,
        []
    );
    private readonly List<CatalogEntry> _points = [];
    private readonly List<PointFacts> _made = [];

    /// <summary>Every point ever created, oldest first.</summary>
    public IReadOnlyList<PointFacts> Made => _made;

    public CatalogListing Listing => new([.. _points], [], []);

    public void Backup(DateTimeOffset at)
    {
        var id = RecoveryPointId.Parse($"{at.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-{_made.Count % 0xffffff:x6}");
        var manifest = new Manifest
        {
            Id = id,
            Cluster = cluster,
            StartedAt = at,
            CompletedAt = at + TimeSpan.FromMinutes(5),
            CreatedBy = s_by,
            SignedBy = "test",
            Artifacts = [],
            Contents = s_contents,
            Sources = s_sources,
            Policy = new BackupPolicy([]),
            LeftOut = [],
            Findings = [],
        };
        _points.Insert(
            0,
            new CatalogEntry(new RecoveryPoint(manifest, DrJson.ToBytes(manifest)), PointState.Stored, [])
        );
        _made.Add(new PointFacts(id, at, PointState.Stored));
    }

    /// <summary>Checks the newest point.</summary>
    public void Prove(ProofLevel level, DateTimeOffset at, bool passed = true)
    {
        var entry = _points[0];
        var proof = new Proof
        {
            Id = entry.Point.Id,
            Cluster = cluster,
            ManifestDigest = default,
            Level = level,
            Passed = passed,
            At = at,
            By = s_by,
            Findings = [],
        };
        IReadOnlyList<Proof> proofs = [.. entry.Proofs, proof];
        _points[0] = entry with { Proofs = proofs, OwnState = PointStates.Of(proofs) };
        _made[^1] = _made[^1] with { State = _points[0].State };
    }

    /// <summary>Removes the points that no rule keeps.</summary>
    public void Prune(RetentionPolicy policy, DateTimeOffset now)
    {
        var facts = _points.Select(entry => new PointFacts(entry.Point.Id, entry.Point.StartedAt, entry.State));
        var plan = RetentionPlanner.Plan(cluster, policy, Histories.Facts(facts), now);
        var going = plan.Going.Select(decision => decision.Id).ToHashSet();
        _points.RemoveAll(entry => going.Contains(entry.Point.Id));
    }
}
