using System.Net;
using System.Text.Json.Nodes;
using Dr.Protection;
using Dr.Service.Tests.Pages;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Running;

/// <summary>User requests to the service, backed by its real queue, schedule and store.</summary>
public sealed class OrderTests : IDisposable
{
    private const string Cluster = "/api/v1/clusters/production";
    private readonly ProgramFixture _fixture = new("orders");

    public OrderTests()
    {
        _fixture.WriteSecret("token", PageFixture.Token);
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0', login: {tokenFile: token}}\n"
                + "schedule: {backup: never, proof: never, drill: never}"
        );
    }

    [Fact]
    public async Task Backup_hold_and_pause_requests_need_the_token()
    {
        var backup = new ScriptedWork(
            JobKind.Backup,
            (_, _) => _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])))
        );
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture, backup, check);

        await OrderAsync("work", HttpStatusCode.Accepted, new { kind = "backup" });
        await service.UntilAsync("the new point was read", _ => Seen()?.Newest is not null);
        var point = Assert.Single(Seen()!.Listing.Points).Point;

        await OrderAsync($"points/{point.Id}/hold", HttpStatusCode.NoContent, new { because = "before the upgrade" });
        Assert.Equal("before the upgrade", Assert.Single(await HoldsAsync()));
        await OrderAsync($"points/{point.Id}/release", HttpStatusCode.NoContent, new { because = "it went well" });
        Assert.Empty(await HoldsAsync());

        await _fixture.Points.DrillAsync(point);
        await OrderAsync("pause", HttpStatusCode.NoContent);
        Assert.NotNull(await PauseAsync());
        await OrderAsync("resume", HttpStatusCode.NoContent);
        Assert.Null(await PauseAsync());
        // why: a user who resumes a cluster wants its current health, and the store is read again after each job
        await service.UntilAsync(
            "the drill was read",
            running => running.Get<ProtectionTracker>().DrillsOf(point.Cluster).Count > 0
        );

        Assert.Equal($"{point.Id}", (await ReadAsync($"{Cluster}/points"))[0]!["id"]!.GetValue<string>());
        Assert.Equal("somebody", (await ReadAsync($"{Cluster}/drills"))[0]!["heldBy"]!.GetValue<string>());
        Assert.Contains(
            "backup",
            (await ReadAsync("/api/v1/work"))["ended"]!.AsArray().Select(done => done!["kind"]!.GetValue<string>())
        );

        async Task OrderAsync(string what, HttpStatusCode answer, object? order = null)
        {
            var path = $"{Cluster}/{what}";
            Assert.Equal(HttpStatusCode.Unauthorized, await service.AskAsync(HttpMethod.Post, path, order: order));
            Assert.Equal(answer, await service.AskAsync(HttpMethod.Post, path, PageFixture.Token, order));
        }

        async Task<IEnumerable<string>> HoldsAsync() =>
            (await _fixture.Points.Catalog.ReadHoldsAsync(CancellationToken.None))[point.Id]
                .Select(hold => hold.Because);

        Task<JobPause?> PauseAsync() =>
            service.Get<IJobSchedule>().FindPauseAsync(point.Cluster, CancellationToken.None);

        async Task<JsonNode> ReadAsync(string path) => JsonNode.Parse(await service.ReadPageAsync(path))!;

        ClusterProtection? Seen() => service.Get<ProtectionTracker>().Find(_fixture.Points.Layout.Cluster);
    }

    public void Dispose() => _fixture.Dispose();
}
