using Dr.Application.Configuration;
using Dr.Protection;
using Dr.Service.Tests.Running;
using Dr.Service.Watching;
using Dr.Testing.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Tests;

public sealed class NightHistoryTests : IDisposable
{
    private static readonly ClusterName s_cluster = ClusterName.Parse("lab");
    private static readonly DateTimeOffset s_now = new(2027, 1, 10, 12, 0, 0, TimeSpan.Zero);
    private readonly ProgramFixture _fixture = new("night-history");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void Polls_that_end_at_the_same_time_are_all_recorded()
    {
        const int Polls = 300;
        RunningService.Configure(_fixture, "check: never, drill: never", [s_cluster]);
        var history = Open();

        Parallel.For(1, Polls + 1, daysAgo => history.Seen(WithFailedNight(daysAgo)));

        Assert.Equal(Polls, Open().Of(s_cluster).Count);
    }

    private static ClusterProtection WithFailedNight(int daysAgo)
    {
        var unfinished = RecoveryPointId.Parse($"{s_now.AddDays(-daysAgo):yyyyMMdd}T020000Z-000000");
        return ClusterProtection.Of(s_cluster, new([], [unfinished], []), [], Objective.Default, s_now);
    }

    private NightHistory Open() =>
        new(DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null), NullLogger<NightHistory>.Instance);
}
