using System.Text.Json.Nodes;
using Dr.Core.Tests.Drills;
using Dr.Drills;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Protection;

public sealed class RestoreTimePredictionTests : ProtectedStore
{
    [Fact]
    public async Task The_time_of_a_restore_is_predicted_from_the_last_proof_and_grows_with_the_point()
    {
        await ProveAsync(await PointAsync(100_000), passed: true, seconds: 595);
        Fixture.Clock.Advance(TimeSpan.FromHours(1));
        await PointAsync(2 << 20);

        var seen = await SeeAsync();

        Assert.InRange(seen.PredictedRecovery!.Value.TotalSeconds, 601, 605);
        Assert.Equal("protection.rto-missed", Assert.Single(seen.Findings).Code);
    }

    [Fact]
    public async Task The_last_drill_on_rehearsal_machines_counts_where_it_was_slower_than_the_last_proof()
    {
        var old = await PointAsync(100_000);
        Fixture.Clock.Advance(TimeSpan.FromDays(1));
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
        Fixture.Clock.Advance(TimeSpan.FromHours(1));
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

    private Task<RecoveryPoint> FilesAsync(long bytes) =>
        Fixture.PointAsync(
            new BytesSource("volumes", ("password", [1]))
            {
                Facts = new() { ["snapshots"] = new JsonArray(1), ["bytes"] = bytes },
            }
        );

    /// <summary>A drill of a point that has since been pruned and was about as old as this one.</summary>
    private DrillReport Drill(RecoveryPoint neighbour, double seconds) =>
        SampleDrills.Drill() with
        {
            Cluster = Fixture.Layout.Cluster,
            ManifestDigest = neighbour.ManifestDigest,
            CapturedAt = neighbour.StartedAt.AddHours(-1),
            At = Fixture.Clock.GetUtcNow(),
            Place = DrillPlace.Rehearsal,
            Machines = ["node1"],
            Seconds = 2 * seconds,
            RestoreSeconds = seconds,
        };
}
