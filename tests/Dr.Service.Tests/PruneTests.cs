using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Service.Pruning;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests;

public sealed class PruneTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("service-prune");

    public PruneTests() =>
        _fixture.Reconfigure(
            "  - name: production\n",
            "  - name: production\n    retention: {atLeast: 1, daily: 2, weekly: 0, monthly: 0, yearly: 0, timeZone: Europe/Berlin}\n"
        );

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_dry_run_shows_every_point_with_its_reasons_and_removes_none()
    {
        var points = await NightsAsync(4);

        var shown = await RunAsync("prune", "production", "--dry-run");
        var json = await RunAsync("prune", "production", "--dry-run", "--json");

        Assert.True(shown.ExitCode == 0, shown.ToString());
        Assert.Matches($@"(?m)^{points[3]} +stored +\S+ \S+ +stays +newest; daily 1 of 2", shown.Out);
        Assert.Matches($@"(?m)^{points[0]} +stored +\S+ \S+ +GOES +older than the newest 2 days", shown.Out);
        Assert.Contains("Nothing was removed. 2 of 4 would be removed.", shown.Out, StringComparison.Ordinal);
        Assert.Equal(
            [true, true, false, false],
            json.Json["decisions"]!.AsArray().Select(decision => decision!["stays"]!.GetValue<bool>())
        );
        Assert.Equal(points, await IdsAsync());
    }

    [Fact]
    public async Task A_held_point_survives_prunes_and_is_removed_after_its_release()
    {
        var points = await NightsAsync(4);

        var hold = await RunAsync("hold", "production", $"{points[0]}", "--because", "the auditor asked");
        var first = await RunAsync("prune", "production");
        var release = await RunAsync("release", "production", $"{points[0]}");
        var second = await RunAsync("prune", "production", "--json");

        Assert.True(hold.ExitCode == 0, hold.ToString());
        Assert.Contains("removed 1 point", first.Out, StringComparison.Ordinal);
        Assert.Contains("held by kim since 2026-11-26: because the auditor asked", first.Out, StringComparison.Ordinal);
        Assert.Contains("because the auditor asked", release.Out, StringComparison.Ordinal);
        Assert.Equal([$"{points[0]}"], second.Json["removed"]!.AsArray().Select(id => id!.GetValue<string>()));
        Assert.Equal([points[2], points[3]], await IdsAsync());
    }

    [Fact]
    public async Task A_point_is_held_and_released_by_date_or_suffix_even_if_it_is_gone()
    {
        var point = (await NightsAsync(2))[0];
        var (date, suffix) = ($"{point.Time:yyyy-MM-dd}", $"{point}"[^6..]);

        await RunAsync("hold", "production", suffix, "--because", "audit");
        var byDate = await RunAsync("release", "production", date, "--json");
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        await RunAsync("hold", "production", date, "--because", "audit");
        Directory.Delete(_fixture.PathOf($"store/dr/production/points/{point}"), recursive: true);
        var bySuffix = await RunAsync("release", "production", suffix, "--json");

        Assert.All([byDate, bySuffix], run => Assert.Equal($"{point}", (string)run.Json["id"]!));
    }

    [Theory]
    [InlineData(2, "release", "production", "yesterday")]
    [InlineData(10, "hold", "production", "20200101T000000Z-000000", "--because", "x")]
    [InlineData(2, "hold", "production", "latest")]
    [InlineData(2, "release", "production", "20200101T000000Z-000000")]
    public async Task An_impossible_hold_or_release_is_reported(int exitCode, params string[] arguments)
    {
        await NightsAsync(1);

        Assert.Equal(exitCode, (await RunAsync(arguments)).ExitCode);
    }

    [Fact]
    public async Task The_nightly_prune_does_what_the_command_does()
    {
        var points = await NightsAsync(4);

        var result = await PruneByItselfAsync();

        Assert.Null(result.Code);
        Assert.StartsWith("removed 2 points", result.Text, StringComparison.Ordinal);
        Assert.Equal([points[2], points[3]], await IdsAsync());
    }

    [Fact]
    public async Task A_retention_mistake_is_reported_for_three_days_across_restarts_and_then_seven_points_are_removed()
    {
        var points = await NightsAsync(10);

        var reported = await PruneByItselfAsync();
        Assert.Equal(ErrorCode.Degraded, reported.Code);
        Assert.Equal("prune.many", Assert.Single(reported.Findings).Code);
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(3) - TimeSpan.FromMinutes(1));
        await PruneByItselfAsync();
        Assert.Equal(points, await IdsAsync());

        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(ErrorCode.Degraded, (await PruneByItselfAsync()).Code);
        Assert.Equal(3, (await IdsAsync()).Count());
        Assert.Null((await PruneByItselfAsync()).Code);
        Assert.Equal([points[8], points[9]], await IdsAsync());
    }

    [Fact]
    public async Task A_weekly_prune_removes_all_points_that_expired_that_week()
    {
        _fixture.Reconfigure("state: state", "state: state\nschedule: {prune: 0 4 * * 0}");
        var points = await NightsAsync(10);

        Assert.Null((await PruneByItselfAsync()).Code);

        Assert.Equal([points[8], points[9]], await IdsAsync());
    }

    [Fact]
    public async Task Another_retention_change_is_reported_for_another_three_days()
    {
        var points = await NightsAsync(10);
        await PruneByItselfAsync();
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(3));
        _fixture.Reconfigure("daily: 2", "daily: 1");

        Assert.Equal("prune.many", Assert.Single((await PruneByItselfAsync()).Findings).Code);

        Assert.Equal(points, await IdsAsync());
    }

    [Fact]
    public async Task A_prune_from_cron_reports_a_retention_mistake_for_three_days_before_it_removes_seven_points()
    {
        var points = await NightsAsync(12);

        var reported = await RunAsync("prune", "production", "--unattended");

        Assert.True(reported.ExitCode == 3, reported.ToString());
        Assert.Contains("prune.many", reported.Out, StringComparison.Ordinal);
        Assert.Equal(points, await IdsAsync());

        _fixture.Points.Clock.Advance(TimeSpan.FromDays(3));
        Assert.Equal(3, (await RunAsync("prune", "production", "--unattended")).ExitCode);
        Assert.Equal(5, (await IdsAsync()).Count());
    }

    [Fact]
    public async Task Without_delete_rights_the_service_does_not_prune_and_reports_overdue_pruning()
    {
        _fixture.Reconfigure("yearly: 0,", "yearly: 0, unattended: false,");
        var points = await NightsAsync(4);

        Assert.Null((await PruneByItselfAsync()).Code);
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(14));
        var late = await PruneByItselfAsync();

        Assert.Equal(ErrorCode.Degraded, late.Code);
        Assert.Equal("prune.behind", Assert.Single(late.Findings).Code);
        Assert.Equal(points, await IdsAsync());
    }

    [Fact]
    public async Task Pruning_of_a_long_held_point_is_overdue_only_two_weeks_after_its_release()
    {
        _fixture.Reconfigure("yearly: 0,", "yearly: 0, unattended: false,");
        var points = await NightsAsync(3);
        await RunAsync("hold", "production", $"{points[0]}", "--because", "the auditor asked");
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(30));
        await RunAsync("release", "production", $"{points[0]}");

        Assert.Null((await PruneByItselfAsync()).Code);
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(14));
        Assert.Equal("prune.behind", Assert.Single((await PruneByItselfAsync()).Findings).Code);
    }

    // Like a service that has just started.
    private async Task<JobResult> PruneByItselfAsync()
    {
        var environment = ProgramEnvironment.OfProcess() with { Clock = _fixture.Points.Clock };
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        using var catalogs = new ClusterCatalogs(configuration, environment);
        return await new PruneJob(configuration, environment, catalogs, new()).DoAsync(
            configuration.Clusters[0],
            _fixture.Points.Clock.GetUtcNow(),
            new Progress<RunEvent>(),
            TestContext.Current.CancellationToken
        );
    }

    private async Task<IReadOnlyList<RecoveryPointId>> NightsAsync(int count)
    {
        var points = new List<RecoveryPointId>();
        for (var night = 0; night < count; night++)
        {
            points.Add((await _fixture.Points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])))).Id);
            _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        }

        return points;
    }

    private async Task<IEnumerable<RecoveryPointId>> IdsAsync() =>
        (await _fixture.Points.Catalog.ListAsync(CancellationToken.None))
            .Points.Select(entry => entry.Point.Id)
            .Reverse();

    private Task<ProgramRun> RunAsync(params string[] arguments)
    {
        _fixture.Variables["USER"] = "kim";
        return _fixture.RunAsync(ServiceProgram.RunAsync, arguments);
    }
}
