using System.Text.Json.Nodes;
using Dr.Core.Tests.Drills;
using Dr.Drills;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Protection;

public sealed class ClusterProtectionTests : IDisposable
{
    private static readonly Objective s_objective = new(TimeSpan.FromHours(30), TimeSpan.FromMinutes(10));
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_cluster_without_a_point_is_not_protected() =>
        Assert.Equal(["protection.none"], (await SeeAsync()).Findings.Select(finding => finding.Code));

    [Fact]
    public async Task A_new_installation_is_not_late_before_its_first_night_is_over()
    {
        await PointAsync(1000);

        Assert.Empty((await SeeAsync()).Findings);

        _fixture.Clock.Advance(TimeSpan.FromHours(31));
        var late = Assert.Single((await SeeAsync()).Findings);
        Assert.Equal(("protection.rpo-missed", Severity.Critical), (late.Code, late.Severity));
    }

    [Fact]
    public async Task An_application_without_a_proof_is_not_older_than_the_first_point()
    {
        await ProveAsync(await PointAsync(1000), passed: true);
        var due = _fixture.Clock.GetUtcNow().AddHours(-16);
        _fixture.Clock.Advance(TimeSpan.FromHours(1));

        var seen = (await SeeAsync()).WithApplications(
            "volumes",
            [new("shop", [], [], []) { CompleteAsOf = due, ProvenAsOf = due }]
        );

        Assert.Equal(1, (int)seen.ProvenAge!.Value.TotalHours);
    }

    [Fact]
    public async Task Data_loss_is_measured_from_the_newest_proven_point_and_not_from_the_newest()
    {
        await ProveAsync(await PointAsync(1000), passed: true);
        _fixture.Clock.Advance(TimeSpan.FromHours(24));
        await PointAsync(1000);
        _fixture.Clock.Advance(TimeSpan.FromHours(5));

        var seen = await SeeAsync();

        Assert.Equal(29, (int)seen.ProvenAge!.Value.TotalHours);
        Assert.Empty(seen.Findings);
        _fixture.Clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal("protection.rpo-missed", Assert.Single((await SeeAsync()).Findings).Code);
    }

    [Fact]
    public async Task A_point_that_failed_its_proof_is_reported_with_the_reason()
    {
        await ProveAsync(await PointAsync(1000), passed: false);

        var seen = await SeeAsync();

        Assert.Contains("the hashes differ", Assert.Single(seen.Findings).Message, StringComparison.Ordinal);
        Assert.Equal(Severity.Critical, seen.Worst);
    }

    [Fact]
    public async Task An_older_failed_point_is_reported_while_it_exists_and_does_not_put_the_cluster_at_risk()
    {
        var old = await PointAsync(1000);
        await ProveAsync(old, passed: false);
        _fixture.Clock.Advance(TimeSpan.FromHours(24));
        await ProveAsync(await PointAsync(1000), passed: true);

        var reported = Assert.Single((await SeeAsync()).Findings);

        Assert.Equal(
            ("point.damaged", Severity.Warning, $"{old.Id}"),
            (reported.Code, reported.Severity, reported.Subject)
        );
        Assert.Contains("the hashes differ", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_warning_of_a_passed_proof_is_reported_until_a_later_proof_lacks_it()
    {
        var locked = new Finding(Severity.Warning, "proof.secrets-locked", "etcd", "nobody could read the Secrets");
        await ProveAsync(await PointAsync(1000), passed: true, warnings: [locked]);
        _fixture.Clock.Advance(TimeSpan.FromHours(24));
        var next = await PointAsync(1000);
        Assert.Equal(locked, Assert.Single((await SeeAsync()).Findings));

        await ProveAsync(next, passed: true);

        Assert.Empty((await SeeAsync()).Findings);
    }

    [Fact]
    public async Task The_time_of_a_restore_is_predicted_from_the_last_proof_and_grows_with_the_point()
    {
        await ProveAsync(await PointAsync(100_000), passed: true, seconds: 595);
        _fixture.Clock.Advance(TimeSpan.FromHours(1));
        await PointAsync(2 << 20);

        var seen = await SeeAsync();

        Assert.InRange(seen.PredictedRecovery!.Value.TotalSeconds, 601, 605);
        Assert.Equal("protection.rto-missed", Assert.Single(seen.Findings).Code);
    }

    [Fact]
    public async Task The_last_drill_on_rehearsal_machines_counts_where_it_was_slower_than_the_last_proof()
    {
        var old = await PointAsync(100_000);
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        await ProveAsync(await PointAsync(200_000), passed: true, seconds: 100);

        Assert.InRange(await PredictAsync(Drill(old, seconds: 200)), 200.1, 201);
        Assert.Equal(100, await PredictAsync(Drill(old, seconds: 40)));
        Assert.Equal(100, await PredictAsync(Drill(old, seconds: 200) with { Place = DrillPlace.Sandbox }));

        async Task<double> PredictAsync(DrillReport drill) =>
            (await SeeAsync(drills: [drill])).PredictedRecovery!.Value.TotalSeconds;
    }

    [Fact]
    public async Task The_objective_is_judged_by_the_last_application_with_its_growth_and_its_logs()
    {
        var point = await FilesAsync(1000);
        await ProveAsync(point, passed: true, seconds: 50);
        Assert.True((await SeeAsync()).Prediction!.LacksVolumes);

        RestoreTimes times = new([new("shop", 5), new("media", 400)])
        {
            ControlPlaneSeconds = 20,
            BytesPerSecond = 10,
            LogBytesPerSecond = 5,
        };
        await ProveAsync(point, passed: true, seconds: 50, times: times);
        _fixture.Clock.Advance(TimeSpan.FromHours(1));
        await FilesAsync(2000);
        var seen = await SeeAsync();

        Assert.Equal(520, seen.PredictedRecovery!.Value.TotalSeconds, 0.1);
        Assert.Equal((false, 50), (seen.Prediction!.LacksVolumes, seen.Prediction.ProofTime.TotalSeconds));
        Assert.Empty(seen.Findings);
        Assert.Equal(620, seen.WithLogs(500).PredictedRecovery!.Value.TotalSeconds, 0.1);
        Assert.Equal("protection.rto-missed", Assert.Single(seen.WithLogs(500).Findings).Code);
    }

    [Theory]
    [InlineData(false, 490)]
    [InlineData(true, 200)]
    public async Task A_faster_rehearsal_counts_for_the_applications_only_if_the_proof_had_a_bandwidth_limit(
        bool isLimited,
        double seconds
    )
    {
        var point = await FilesAsync(1000);
        await ProveAsync(
            point,
            passed: true,
            seconds: 50,
            times: new([new("media", 400)]) { ControlPlaneSeconds = 20, IsLimited = isLimited }
        );
        await ProveAsync(point, passed: true, seconds: 200);

        var seen = await SeeAsync(drills: [Drill(point, 200) with { ControlPlaneSeconds = 90 }]);

        Assert.Equal((90, seconds), (seen.Prediction!.ControlPlaneSeconds, seen.Prediction.Total.TotalSeconds));
    }

    [Fact]
    public async Task A_cluster_is_rehearsed_once_a_restore_onto_machines_was_timed()
    {
        var drill = Drill(await PointAsync(1), seconds: 40);

        Assert.True(RecoveryPrediction.IsRehearsed([drill]));
        Assert.False(RecoveryPrediction.IsRehearsed([drill with { Place = DrillPlace.Sandbox }]));
        Assert.False(RecoveryPrediction.IsRehearsed([drill with { RestoreSeconds = null }]));
    }

    [Fact]
    public async Task A_drill_dated_in_the_future_is_ignored()
    {
        var point = await PointAsync(1);
        var held = Drill(point, seconds: 1);
        var ahead = held with { At = held.At.AddYears(1) };

        Assert.Equal(held.At, (await SeeAsync(drills: [ahead, held])).DrilledAt);
        Assert.Null((await SeeAsync(drills: [ahead])).DrilledAt);
    }

    [Fact]
    public async Task A_proven_point_dated_in_the_future_hides_no_later_unproven_point()
    {
        var now = _fixture.Clock.GetUtcNow();
        _fixture.Clock.AdjustTime(now.AddYears(1));
        await ProveAsync(await PointAsync(1), passed: true);
        _fixture.Clock.AdjustTime(now);
        await PointAsync(1);
        _fixture.Clock.Advance(TimeSpan.FromHours(31));

        var seen = await SeeAsync();

        Assert.Null(seen.ProvenAge);
        var late = Assert.Single(seen.Findings);
        Assert.Equal("protection.rpo-missed", late.Code);
        Assert.Contains("dr-service backup", late.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unchecked_points_are_reported_until_a_machine_checks_them()
    {
        var point = await PointAsync(1);
        Assert.Empty((await SeeAsync()).Findings);
        Assert.Equal("protection.unchecked", Assert.Single((await SeeAsync(isCheckedHere: false)).Findings).Code);

        await ProveAsync(point, passed: true);
        await PointAsync(1);
        Assert.Empty((await SeeAsync(isCheckedHere: false)).Findings);
    }

    private async Task<ClusterProtection> SeeAsync(
        bool isCheckedHere = true,
        IReadOnlyList<DrillReport>? drills = null
    ) =>
        ClusterProtection.Of(
            _fixture.Layout.Cluster,
            await _fixture.Catalog.ListAsync(CancellationToken.None),
            drills ?? [],
            s_objective,
            _fixture.Clock.GetUtcNow(),
            isCheckedHere
        );

    private Task<RecoveryPoint> PointAsync(int size)
    {
        var bytes = new byte[size];
        _fixture.Random.Fill(bytes);
        return _fixture.PointAsync(new BytesSource("etcd", ("snapshot.db", bytes)));
    }

    private Task<RecoveryPoint> FilesAsync(long bytes) =>
        _fixture.PointAsync(
            new BytesSource("volumes", ("password", [1]))
            {
                Facts = new() { ["snapshots"] = new JsonArray(1), ["bytes"] = bytes },
            }
        );

    private Task ProveAsync(
        RecoveryPoint point,
        bool passed,
        double? seconds = null,
        IReadOnlyList<Finding>? warnings = null,
        RestoreTimes? times = null
    )
    {
        _fixture.Clock.Advance(TimeSpan.FromMilliseconds(1));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = _fixture.Layout.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = passed,
            At = _fixture.Clock.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = passed
                ? warnings ?? []
                : [new Finding(Severity.Critical, "etcd.hash", "etcd-1", "the hashes differ")],
            Seconds = seconds,
            Times = times,
        };
        return new ProofLog(_fixture.Layout, [_fixture.SigningKey.Public]).AppendAsync(
            _fixture.Store,
            proof,
            _fixture.SigningKey,
            CancellationToken.None
        );
    }

    /// <summary>A drill of a point that has since been pruned and was about as old as this one.</summary>
    private DrillReport Drill(RecoveryPoint neighbour, double seconds) =>
        SampleDrills.Drill() with
        {
            Cluster = _fixture.Layout.Cluster,
            ManifestDigest = neighbour.ManifestDigest,
            CapturedAt = neighbour.StartedAt.AddHours(-1),
            At = _fixture.Clock.GetUtcNow(),
            Place = DrillPlace.Rehearsal,
            Machines = ["node1"],
            Seconds = 2 * seconds,
            RestoreSeconds = seconds,
        };
}
