using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Service.Work;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

public sealed class ApiTests : IAsyncLifetime
{
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task The_API_returns_what_the_pages_show()
    {
        var points = _fixture.Programs.Points;
        var point = await points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", new byte[1000])));
        await points.ProveAsync(point);
        points.Clock.Advance(TimeSpan.FromHours(1));
        await _fixture.StartAsync();
        _fixture.Work.Begin(new JobItem(point.Cluster, JobKind.Verify, default), points.Clock.GetUtcNow());

        var cluster = (await GetAsync("/api/v1/clusters"))![0]!;
        var details = await GetAsync($"/api/v1/clusters/production/points/{point.Id}");

        Assert.Equal("protected", cluster["standing"]!.GetValue<string>());
        Assert.Equal(3600, cluster["provenAge"]!.GetValue<double>());
        Assert.Equal(90, cluster["predictedRecovery"]!.GetValue<double>());
        Assert.False(cluster["rehearsed"]!.GetValue<bool>());
        Assert.Equal((90, "proven"), (cluster["nights"]!.AsArray().Count, Text(cluster["nights"]![89]!, "state")));
        Assert.Equal("verify", Text(cluster["running"]![0]!, "kind"));
        Assert.Equal("backup", Text(cluster["next"]![0]!, "kind"));
        Assert.Equal(point.Id.ToString(), Text(details!["manifest"]!, "id"));
        Assert.Equal("proven", Text(details["proofs"]![0]!, "level"));
    }

    [Fact]
    public async Task The_API_returns_holds_allowed_actions_and_runbooks()
    {
        var source = new BytesSource("etcd", ("etcd/snapshot.db", new byte[10]));
        source.Finding(new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down"));
        var point = await _fixture.Programs.Points.PointAsync(source);
        await _fixture.StartAsync();
        using var known = _fixture.Visitor(PageFixture.Token);
        const string Points = "/api/v1/clusters/production/points";
        Assert.False((await GetAsync(Points))![0]!["held"]!.GetValue<bool>());

        using var hold = await known.PostAsJsonAsync($"{Points}/{point.Id}/hold", new { because = "an upgrade" });

        Assert.True((await GetAsync(Points))![0]!["held"]!.GetValue<bool>());
        var kinds = (await GetAsync("/api/v1/work"))!["kinds"]!.AsArray();
        Assert.Equal(["backup", "prove"], kinds.Select(kind => kind!.GetValue<string>()));
        var manifest = (await GetAsync($"{Points}/{point.Id}"))!["manifest"]!;
        Assert.Equal("/runbooks/one-member-lost.md", Text(manifest["findings"]![0]!, "runbook"));
    }

    [Fact]
    public async Task While_holds_cannot_be_read_the_API_does_not_report_a_point_as_not_held()
    {
        await _fixture.Programs.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", new byte[10])));
        await _fixture.StartAsync();

        Directory.Move(_fixture.Programs.PathOf("store"), _fixture.Programs.PathOf("unplugged"));

        Assert.Null((await GetAsync("/api/v1/clusters/production/points"))![0]!["held"]);
    }

    [Fact]
    public async Task API_actions_require_the_token()
    {
        await _fixture.StartAsync();
        using var stranger = _fixture.Visitor();
        using var known = _fixture.Visitor(PageFixture.Token);
        const string Path = "/api/v1/clusters/production/work";

        using var refused = await stranger.PostAsJsonAsync(Path, new { kind = "backup" });
        using var wrong = await known.PostAsJsonAsync(Path, new { kind = "drill" });
        using var unknown = await known.PostAsJsonAsync("/api/v1/clusters/prodution/work", new { kind = "backup" });
        using var accepted = await known.PostAsJsonAsync(Path, new { kind = "backup" });

        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, wrong.StatusCode);
        Assert.Equal(
            "did you mean 'production'?",
            Text((await unknown.Content.ReadFromJsonAsync<JsonNode>())!, "hint")
        );
        Assert.Equal(HttpStatusCode.Accepted, accepted.StatusCode);
        Assert.Equal(["Backup of production"], _fixture.Schedule.Orders);
        Assert.Contains(
            _fixture.Log,
            line => line.Contains("the login token asked for backup", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_API_returns_who_paused_a_cluster()
    {
        await _fixture.StartAsync();
        using var known = _fixture.Visitor(PageFixture.Token);
        const string Path = "/api/v1/clusters/production/pause";
        Assert.Equal("null", await known.GetStringAsync(Path));

        using var paused = await known.PostAsync(Path, null);

        Assert.Equal("the login token", Text((await known.GetFromJsonAsync<JsonNode>(Path))!, "who"));
        var seen = (await GetAsync("/api/v1/clusters/production"))!;
        Assert.Equal("the login token", Text(seen["pause"]!, "who"));
    }

    [Fact]
    public async Task The_description_lists_every_route_and_types_ids_as_strings()
    {
        await _fixture.StartAsync();

        var document = (await GetAsync("/api/v1/openapi.json"))!;

        var ways = document["paths"]!.AsObject();
        Assert.Equal(13, ways.Sum(way => way.Value!.AsObject().Count));
        Assert.All(ways, way => Assert.StartsWith("/api/v1/", way.Key, StringComparison.Ordinal));
        Assert.Equal("string", Text(document["components"]!["schemas"]!["RecoveryPointId"]!, "type"));
    }

    [Fact]
    public async Task The_health_endpoint_is_public_and_reveals_nothing_else()
    {
        await _fixture.StartAsync("login: {tokenFile: token, required: true}");
        using var visitor = _fixture.Visitor();

        Assert.Equal("alive\n", await visitor.GetStringAsync("/healthz"));
        Assert.Equal("ready\n", await visitor.GetStringAsync("/readyz"));
        Assert.Equal(HttpStatusCode.Unauthorized, (await visitor.GetAsync("/api/v1/clusters")).StatusCode);
    }

    private async Task<JsonNode?> GetAsync(string path)
    {
        using var visitor = _fixture.Visitor();
        return await visitor.GetFromJsonAsync<JsonNode>(path);
    }

    private static string Text(JsonNode node, string name) => node[name]!.GetValue<string>();
}
