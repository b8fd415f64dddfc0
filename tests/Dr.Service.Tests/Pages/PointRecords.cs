using System.Text;
using Dr.Application.Drills;
using Dr.Drills;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

internal static class PointRecords
{
    /// <summary>Records the result of a proof of the point.</summary>
    public static Task ProveAsync(this PointFixture fixture, RecoveryPoint point, params Finding[] findings) =>
        fixture.CheckAsync(point, ProofLevel.Proven, findings);

    /// <summary>Records the result of a check of the point at the given level.</summary>
    public static Task CheckAsync(
        this PointFixture fixture,
        RecoveryPoint point,
        ProofLevel level,
        params Finding[] findings
    ) =>
        new ProofLog(fixture.Layout with { Cluster = point.Cluster }, [fixture.SigningKey.Public]).AppendAsync(
            fixture.Store,
            new Proof
            {
                Id = point.Id,
                Cluster = point.Cluster,
                ManifestDigest = point.ManifestDigest,
                Level = level,
                Passed = !findings.Any(finding => finding.IsDegrading),
                At = fixture.Clock.GetUtcNow(),
                By = new CreatedBy("dr-test", "0", "test"),
                Findings = findings,
                Seconds = 90,
            },
            fixture.SigningKey,
            CancellationToken.None
        );

    /// <summary>Records a restore onto rehearsal machines, as <c>dr-restore drill</c> does elsewhere.</summary>
    /// <param name="page">Replaces the default page of such a drill.</param>
    public static Task DrillAsync(
        this PointFixture fixture,
        RecoveryPoint point,
        DateTimeOffset? at = null,
        string? page = null
    )
    {
        var drill = new DrillReport
        {
            Cluster = point.Cluster,
            Point = point.Id,
            ManifestDigest = point.ManifestDigest,
            CapturedAt = point.StartedAt,
            At = at ?? fixture.Clock.GetUtcNow(),
            By = new CreatedBy("dr-restore", "0", "test"),
            HeldBy = "somebody",
            Place = DrillPlace.Rehearsal,
            Machines = ["node1"],
            Outcome = DrillOutcome.Passed,
            Seconds = 90,
            RestoreSeconds = 80,
            WantedSeconds = 3600,
            Steps = [],
            Covered = [],
            NotCovered = [],
            Versions = new Dictionary<string, string>(),
            Findings = [],
            // as after any change of the restore scope: some steps are in only one of the two drills
            Before = new DrillComparison(fixture.Clock.GetUtcNow(), 80, [new("new", Now: 1), new("gone", Before: 2)]),
        };
        return new DrillLog(fixture.Layout, [fixture.SigningKey.Public]).AppendAsync(
            fixture.Store,
            drill,
            page is null ? DrillPage.Render(drill, []) : Encoding.UTF8.GetBytes(page),
            fixture.SigningKey,
            CancellationToken.None
        );
    }
}
