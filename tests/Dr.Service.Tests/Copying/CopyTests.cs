using Dr.Catalogs;
using Dr.Infrastructure.FileSystem;
using Dr.Proofs;
using Dr.Service.Alerts;
using Dr.Service.Copying;
using Dr.Service.Tests.Alerts;
using Dr.Service.Tests.Running;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Copying;

/// <summary>The service and the command, with two copies in directories. The directory of the second does not exist.</summary>
public sealed class CopyTests : IDisposable
{
    private const string Copies = """
        copies:
          - name: near
            file: {directory: near}
            retention: {atLeast: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0}
          - name: down
            file: {directory: down}
        """;

    private readonly NightFixture _fixture = new();

    public CopyTests()
    {
        Directory.CreateDirectory(_fixture.Programs.PathOf("near"));
        _fixture.Programs.Reconfigure("signing:", $"{Copies}\nsigning:");
        _fixture.Programs.Clock = TimeProvider.System;
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_service_copies_and_prunes_after_its_jobs_and_a_copy_that_is_down_fails_none_of_them()
    {
        await _fixture.BackupAsync(new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-1)), Cancellation);
        // Otherwise the service proves the old point, and may prune before the new one exists.
        await _fixture.ProveAsync(ProofLevel.Opened, Cancellation);
        await _fixture.ProveAsync(ProofLevel.Proven, Cancellation);
        await RunAsync(0, "copy", "production", "--to", "near");
        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);

        await service.UntilAsync("the night is over", _ => service.Ended.Any(job => job.Item.Kind == JobKind.Prune));
        var newest = (await _fixture.ListAsync())[0];
        await Waiting.UntilAsync(
            "the copy has only the new point, proven",
            Waiting.WaitTimeout,
            async stop =>
                (await Near().ListAsync(stop)).Points is [{ State: PointState.Proven } only] && only.Point.Id == newest,
            Cancellation
        );
        await service.UntilAsync(
            "the other has failed",
            _ => service.Get<CopyTracker>().All.Last().Failure is not null
        );

        Assert.All(service.Ended, job => Assert.True(job.IsGood));
        Assert.Equal(2, (await _fixture.ListAsync()).Count);
        var page = await service.ReadPageAsync("/clusters/production");
        Assert.Contains($"<dt>near</dt><dd>Up to date. Newest point: {newest}.", page, StringComparison.Ordinal);
        Assert.Matches("<dt>down</dt>.*Failing since", page);
        var metrics = await service.ReadPageAsync("/metrics");
        Assert.Matches("""dr_copy_lag_seconds\{.*copy="near".*\} 0\b""", metrics);
        Assert.Matches("""dr_copy_failing\{.*copy="down".*\} 1\b""", metrics);
        var statuses = service.Get<CopyTracker>().All.ToList();
        Assert.True(statuses[1].Lag > TimeSpan.Zero);
        Assert.Empty(statuses.SelectMany(status => status.Findings(DateTimeOffset.UtcNow)));
        var later = DateTimeOffset.UtcNow.AddMinutes(16);
        Assert.Equal(
            ["copy.failed"],
            statuses.SelectMany(status => status.Findings(later)).Select(finding => finding.Code)
        );
        Assert.Equal(
            "copy.lag",
            Assert.Single((statuses[0] with { Lag = TimeSpan.FromHours(2) }).Findings(later)).Code
        );
    }

    [Fact]
    public async Task The_command_serves_the_copies_that_work_and_refills_an_empty_primary()
    {
        var point = (await _fixture.BackupAsync(TimeProvider.System, Cancellation)).Id;

        var stores = (await RunAsync(3, "copy", "production", "--json")).Json["stores"]!;
        Assert.Equal($"{point}", (string?)stores[0]!["newest"]);
        Assert.Equal("copy.failed", (string?)stores[1]!["findings"]![0]!["code"]);
        await RunAsync(1, "copy", "production", "--to", "down");
        await RunAsync(0, "hold", "production", "latest", "--because", "an audit", "--store", "near");

        Directory.Delete(_fixture.Programs.PathOf("store/dr"), recursive: true);
        await RunAsync(0, "copy", "production", "--from", "near");

        Assert.Equal([point], await _fixture.ListAsync());
        Assert.True((await _fixture.Points.Catalog.ReadHoldsAsync(Cancellation)).Contains(point));
    }

    [Fact]
    public async Task Check_tries_every_copy()
    {
        var run = await _fixture.Programs.RunAsync(ServiceProgram.RunAsync, "check");

        Assert.Matches("(?m)^ok +copy +near", run.Out);
        Assert.Matches(@"copy\.failed +down", run.Out);
    }

    [Fact]
    public async Task Damage_that_copying_finds_is_sent_to_the_alert_channel()
    {
        await using var chat = await HttpRecorder.StartAsync();
        _fixture.Programs.WriteSecret("chat", $"{chat.Url}/services/x");
        _fixture.Programs.Reconfigure(
            "signing:",
            "alerts: {patience: 0s, channels: [{name: chat, slack: {urlFile: chat}}]}\nsigning:"
        );
        await _fixture.BackupAsync(TimeProvider.System, Cancellation);
        var artifact = Directory.GetFiles(
            _fixture.Programs.PathOf("store"),
            "snapshot.db*",
            SearchOption.AllDirectories
        )[0];
        var bytes = await File.ReadAllBytesAsync(artifact, Cancellation);
        File.Delete(artifact);
        await File.WriteAllBytesAsync(artifact, [.. bytes[..^1], (byte)(bytes[^1] ^ 1)], Cancellation);

        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);
        var alerts = service.Get<AlertDispatcher>();
        await service.UntilAsync("it is raised", _ => alerts.Troubles.Any(trouble => trouble.Code == "copy.damaged"));
        await alerts.TurnAsync(Cancellation);

        Assert.Contains(chat.Requests, text => text.Body.Contains("not copied", StringComparison.Ordinal));
        Assert.Empty((await Near().ListAsync(Cancellation)).Points);
    }

    [Theory]
    [InlineData("name: down", "name: near", "two copies named 'near'")]
    [InlineData("name: down", "name: primary", "is the name of the store under")]
    [InlineData("name: down", "name: ../x", "must consist of")]
    [InlineData("{directory: down}", "{directory: store/dr/}", "'primary' and 'down' are in the same place")]
    [InlineData("file: {directory: down}", "prefix: x", "a copy must hold exactly one of")]
    public async Task An_error_in_the_copies_section_is_reported(string from, string to, string message)
    {
        _fixture.Programs.Reconfigure(from, to);

        Assert.Contains(message, (await RunAsync(2, "copy", "production")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--from", "far", "it has primary, near, down")]
    [InlineData("--to", "primary", "to itself")]
    public async Task A_wrong_store_name_is_refused(string option, string name, string message) =>
        Assert.Contains(
            message,
            (await RunAsync(2, "copy", "production", option, name)).Error,
            StringComparison.Ordinal
        );

    public void Dispose() => _fixture.Dispose();

    private Catalog Near() =>
        new(
            new FileSystemObjectStore(
                new() { Root = _fixture.Programs.PathOf("near") },
                TimeProvider.System,
                _fixture.Points.Random
            ),
            _fixture.Points.Layout with
            {
                Prefix = "",
            },
            [_fixture.Points.SigningKey.Public]
        );

    private async Task<ProgramRun> RunAsync(int exitCode, params string[] arguments)
    {
        var run = await _fixture.Programs.RunAsync(ServiceProgram.RunAsync, arguments);
        Assert.True(run.ExitCode == exitCode, $"{run}");
        return run;
    }
}
