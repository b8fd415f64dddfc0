using Dr.Drills;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Protection;

/// <summary>A store whose points and proofs a test adds, and the protection that follows from them.</summary>
public abstract class ProtectedStore : IDisposable
{
    private static readonly Objective s_objective = new(TimeSpan.FromHours(30), TimeSpan.FromMinutes(10));

    private protected PointFixture Fixture { get; } = new();

    public void Dispose()
    {
        Fixture.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task<ClusterProtection> SeeAsync(
        bool isCheckedHere = true,
        IReadOnlyList<DrillReport>? drills = null
    ) =>
        ClusterProtection.Of(
            Fixture.Layout.Cluster,
            await Fixture.Catalog.ListAsync(CancellationToken.None),
            drills ?? [],
            s_objective,
            Fixture.Clock.GetUtcNow(),
            isCheckedHere
        );

    private protected Task<RecoveryPoint> PointAsync(int size)
    {
        var bytes = new byte[size];
        Fixture.Random.Fill(bytes);
        return Fixture.PointAsync(new BytesSource("etcd", ("snapshot.db", bytes)));
    }

    private protected Task ProveAsync(
        RecoveryPoint point,
        bool passed,
        double? seconds = null,
        IReadOnlyList<Finding>? warnings = null,
        RestoreTimes? times = null
    )
    {
        Fixture.Clock.Advance(TimeSpan.FromMilliseconds(1));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = Fixture.Layout.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = passed,
            At = Fixture.Clock.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = passed
                ? warnings ?? []
                : [new Finding(Severity.Critical, "etcd.hash", "etcd-1", "the hashes differ")],
            Seconds = seconds,
            Times = times,
        };
        return new ProofLog(Fixture.Layout, [Fixture.SigningKey.Public]).AppendAsync(
            Fixture.Store,
            proof,
            Fixture.SigningKey,
            CancellationToken.None
        );
    }
}
