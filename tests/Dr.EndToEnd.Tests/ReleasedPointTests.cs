using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The store that the released commit wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedPointTests(SharedMariaDb mariaDb, SharedSource source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public async Task Every_value_that_the_release_printed_is_still_printed(params string[] command)
    {
        await using var stage = Released();

        var printed = (await stage.Restore([.. command, "--json"]).RunAsync(Cancellation)).AssertExitCode(0).Json;

        var released = Printed(command[0]);
        released.Remove("store");
        Assert.Empty(JsonFields.Values(released).Except(JsonFields.Values(printed)));
    }

    [Fact]
    public async Task Its_hold_and_its_drill_report_are_read()
    {
        await using var stage = Released();
        using var points = stage.Points();

        var drills = await points.Catalog.ReadDrillsAsync(Cancellation);
        var ended = (
            await stage
                .Service("release", "lab", (string)Printed("list")["points"]![0]!["id"]!, "--json")
                .RunAsync(Cancellation)
        )
            .AssertExitCode(0)
            .Json;

        Assert.Single(drills);
        Assert.Equal("written by the release", (string?)Assert.Single(ended["ended"]!.AsArray())!["because"]);
    }

    [Fact]
    public async Task The_point_is_verified_fetched_and_restored()
    {
        await using var stage = Released();
        var server = await mariaDb.GetAsync();
        var schema = server.UnusedSchema();
        stage.Machines.Database = [.. DatabaseStage.Access(server, server.Root), $"schemas: {{cattle: {schema}}}"];
        stage.Machines.Write();

        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
        (await stage.Restore("fetch", "latest", "--to", "fetched").RunAsync(Cancellation)).AssertExitCode(0);
        string[] run = ["run", "latest", "--inventory", stage.Machines.Inventory, "--only", "etcd,mysql", "--yes"];
        (await stage.Restore([.. run, "--cluster", "lab"]).RunAsync(Cancellation)).AssertExitCode(0);

        string[] compare = ["--check", Path.Combine(Release.Site(Release.First), "fetched.sha256")];
        (
            await StockTools.RunAsync(
                "sha256sum",
                compare,
                folder: stage.File("fetched"),
                cancellationToken: Cancellation
            )
        ).Succeeded();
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

        Assert.Empty(Fields(Printed("show")).Except(Fields(shown)));

        static IEnumerable<string> Fields(JsonNode show) =>
            JsonFields.Values(show["manifest"]!["sources"]!["etcd"]!).Select(line => line.Split(" = ")[0]);
    }

    private static JsonObject Printed(string command) =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(Release.Site(Release.First), $"{command}.json")))!.AsObject();

    private static Stage Released()
    {
        var stage = Stage.OfFrozen(Release.Site(Release.First));
        // why another key: the private half of the released one was discarded, and releasing a hold is signed
        stage.MakeKeys("own");
        File.WriteAllText(
            stage.File("dr.yaml"),
            """
            clusters: [{name: lab}]
            store: {file: {directory: store}}
            signing: {key: own/signing.key, trusted: [keys/signing.pub.pem, own/signing.pub.pem]}
            identities: [keys/identity.age]
            state: state
            """
        );
        return stage;
    }
}
