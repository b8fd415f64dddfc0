using Dr.Service.Queues;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;
using Quartz;
using static Dr.Sources.Volumes.Tests.NamespaceJobTests;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The service with <c>schedule.volumes: auto</c>.</summary>
[Slow]
public sealed class HourlyPaceTests(SharedApiServer servers)
{
    private static CancellationToken Cancellation => VolumeFixture.Cancellation;

    [Fact]
    public async Task An_application_that_rewrites_much_skips_hours_and_its_row_says_so_until_it_rests()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync("truncate -s 1100M data/large");
        await fixture.BackUpAsync();
        Configure(fixture, "backup: never, proof: never, prune: never, volumes: auto");
        await using var service = await StartAsync(fixture);
        // The test queues the hours itself.
        var scheduler = await service.Services.GetRequiredService<ISchedulerFactory>().GetScheduler(Cancellation);
        await scheduler.Standby(Cancellation);

        foreach (var expected in new[] { "", "2" })
        {
            await fixture.ShellAsync("head -c 1100M /dev/urandom >data/large");
            await RunHourAsync(1, fixture.Space, fixture.Other);
            Assert.Equal(expected, await IntervalAsync());
        }
        await fixture.BackUpAsync();

        Assert.Matches($"{fixture.Space} .*backed up every 2 h", (await fixture.RunAsync(3, "dr-restore status")).Out);
        var before = CountCaptures(fixture.Space);
        await RunHourAsync(1, fixture.Other);
        await RunHourAsync(2, fixture.Space, fixture.Other);
        Assert.Equal((before + 1, ""), (CountCaptures(fixture.Space), await IntervalAsync()));
        await service.StopAsync(Cancellation);

        int CountCaptures(string space) =>
            Directory
                .GetFiles(fixture.PathOf($"store/dr/production/volumes/captures/points/{space}"), "*.jsonl")
                .Length;

        async Task<string> IntervalAsync() =>
            $"{(await fixture.RunAsync(3, $"dr-restore status -n {fixture.Space} --json")).Json["application"]!["interval"]?["hours"]}";

        async Task RunHourAsync(int hoursAhead, params string[] spaces)
        {
            var counts = spaces.ToDictionary(space => space, CountCaptures);
            var now = TimeProvider.System.GetUtcNow();
            var hour = now.AddTicks(-(now.Ticks % TimeSpan.TicksPerHour)).AddHours(hoursAhead);
            var item = new JobItem(ClusterName.Parse("production"), JobKind.Volumes, hour);
            service.Services.GetRequiredService<JobQueue>().Add(item);
            await UntilAsync(
                "the captures have ended",
                () =>
                    Task.FromResult(
                        spaces.All(space => CountCaptures(space) > counts[space])
                            && service.Services.GetRequiredService<JobTracker>().Running.Count == 0
                    )
            );
        }
    }
}
