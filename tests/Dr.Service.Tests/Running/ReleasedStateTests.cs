using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Json;
using Dr.Protection;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Service.Alerts;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Testing.CommandLine;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Tests.Running;

/// <summary>The state directories that the released commits wrote.</summary>
public sealed class ReleasedStateTests : IDisposable
{
    private static readonly ClusterName s_cluster = ClusterName.Parse("lab");
    private readonly ProgramFixture _fixture = new("released-state");

    private string Runs => _fixture.PathOf("state/runs");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task The_service_keeps_the_pause_from_the_Quartz_database_and_the_record_of_nights()
    {
        await CopyStateAsync(Release.First);
        RunningService.Configure(_fixture, "check: never, drill: never", [s_cluster]);
        var nights = new NightHistory(
            DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null),
            NullLogger<NightHistory>.Instance
        );
        Assert.Equal(NightState.Proven, nights.Of(s_cluster)[new DateOnly(2026, 12, 26)]);

        await using var service = await RunningService.StartAsync(_fixture);

        var pause = await service.Get<Pauses>().FindAsync(s_cluster, CancellationToken.None);
        Assert.Equal("the login token", pause?.Who);
    }

    [Theory]
    [InlineData(Release.First)]
    [InlineData(Release.Second)]
    [InlineData(Release.Third)]
    [InlineData(Release.Fifth)]
    public async Task The_alert_memory_is_read_whole(string release)
    {
        await CopyStateAsync(release);
        var file = _fixture.PathOf("state/alerts.json");
        var stored = await File.ReadAllTextAsync(file);

        var memory = await new FileAlertStateStore(file, NullLogger.Instance).ChangeAsync(
            Task.FromResult,
            CancellationToken.None
        );

        AssertWhole(stored, memory);
    }

    [Theory]
    [InlineData(Release.First)]
    [InlineData(Release.Second)]
    [InlineData(Release.Third)]
    [InlineData(Release.Fifth)]
    public async Task The_plans_and_journals_of_runs_are_read_whole(string release)
    {
        await CopyStateAsync(release);
        var runs = Directory.GetDirectories(Runs).Select(folder => RunId.Parse(Path.GetFileName(folder))).ToList();

        Assert.Equal(2, runs.Count);
        foreach (var run in runs)
        {
            var (folder, plan) = RunFolder.Find(Runs, run);
            var lines = File.ReadAllLines(folder.JournalFile);
            using var journal = folder.OpenJournal(run);
            AssertWhole(File.ReadAllText(folder.PlanFile), plan);
            AssertWhole($"[{string.Join(',', lines)}]", journal.Earlier);
        }
    }

    [Theory]
    [InlineData(Release.First)]
    [InlineData(Release.Second)]
    [InlineData(Release.Third)]
    [InlineData(Release.Fifth)]
    public async Task The_reports_of_finished_runs_are_read_whole(string release)
    {
        await CopyStateAsync(release);

        var reports = RunFolder.Past(Runs).Select(run => run.Report).ToList();

        Assert.NotEmpty(reports);
        Assert.Equal(Directory.GetFiles(Runs, "report.json", SearchOption.AllDirectories).Length, reports.Count);
        Assert.All(reports, report => AssertWhole(File.ReadAllText($"{Runs}/{report.Run}/report.json"), report));
    }

    private async Task CopyStateAsync(string release) =>
        (
            await StockTools.RunAsync(
                "cp",
                ["-rT", Path.Combine(Release.Site(release), "state"), _fixture.PathOf("state")]
            )
        ).Succeeded();

    /// <summary>Every stored value is still there after it was read and written again.</summary>
    private static void AssertWhole<T>(string stored, T read) =>
        Assert.Empty(
            JsonFields.Values(JsonNode.Parse(stored)).Except(JsonFields.Values(JsonNode.Parse(DrJson.ToBytes(read))))
        );
}
