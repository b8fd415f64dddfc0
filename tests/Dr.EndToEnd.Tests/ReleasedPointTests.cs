using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The store that the released commit wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedPointTests(SharedMariaDb mariaDb, SharedSource source) : IAsyncDisposable
{
    private readonly ReleasedStage _released = new(Release.First);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public Task Every_value_that_the_release_printed_is_still_printed(params string[] command) =>
        _released.AssertStillPrintedAsync(command);

    [Fact]
    public async Task Its_hold_and_its_drill_report_are_read()
    {
        using var points = _released.Stage.Points();
        var point = (string)_released.Printed("list")["points"]![0]!["id"]!;

        var drills = await points.Catalog.ReadDrillsAsync(Cancellation);
        var ended = (await _released.ServiceAsync("release", "lab", point, "--json")).Json;

        Assert.Single(drills);
        Assert.Equal("written by the release", (string?)Assert.Single(ended["ended"]!.AsArray())!["because"]);
    }

    [Fact]
    public async Task The_point_is_verified_fetched_and_restored()
    {
        var stage = _released.Stage;
        var server = await mariaDb.GetAsync();
        var schema = server.UnusedSchema();
        stage.Machines.Database = [.. DatabaseStage.Access(server, server.Root), $"schemas: {{cattle: {schema}}}"];
        stage.Machines.Write();

        await _released.RestoreAsync("verify", "latest", "--depth", "opened");
        await _released.AssertSameFetchAsync();
        string[] run = ["run", "latest", "--inventory", stage.Machines.Inventory, "--only", "etcd,mysql", "--yes"];
        await _released.RestoreAsync([.. run, "--cluster", "lab"]);

        Assert.Equal(
            "admin,Zürich",
            await server.ScalarAsync("SELECT GROUP_CONCAT(name ORDER BY name) FROM names", schema, Cancellation)
        );
        string[] get = ["--endpoints", stage.Machines.Endpoints[0], "get", "/registry/configmaps/shop/settings"];
        var value = await StockTools.RunAsync(
            StockTools.Etcdctl(EtcdVersion.V35),
            get,
            cancellationToken: Cancellation
        );
        Assert.Contains("green", value.Succeeded().Output, StringComparison.Ordinal);
    }

    // The facts of etcd have no type from which ReleasedInterfaceTests could read their fields.
    [Fact]
    public async Task A_new_point_has_every_fact_about_etcd_that_the_released_one_has()
    {
        await using var stage = await source.StageAsync();
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var shown = (await stage.Restore("show", "latest", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;

        Assert.Empty(Fields(_released.Printed("show")).Except(Fields(shown)));

        static IEnumerable<string> Fields(JsonNode show) =>
            JsonFields.Values(show["manifest"]!["sources"]!["etcd"]!).Select(line => line.Split(" = ")[0]);
    }

    public ValueTask DisposeAsync() => _released.DisposeAsync();
}
