using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

public sealed class RequestedMomentTests(SharedMariaDb shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_restore_names_the_changes_that_it_leaves_out_and_a_gap_before_now()
    {
        await using var server = await MariaDbServer.StartAsync(
            new() { Variables = new Dictionary<string, string> { ["binlog_format"] = "ROW" } },
            Cancellation
        );
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await using var fixture = await PrepareAsync(server, schema);
        await fixture.BackUpAsync();
        fixture.Follow();
        await server.ExecuteAsync("INSERT INTO host VALUES (2)", schema, Cancellation);
        await fixture.CaughtUpAsync();

        var pointOnly = await RestoreAsync(fixture, 0);
        var current = await RestoreAsync(fixture, 0, "--at", "now");
        await server.ExecuteAsync(
            "SET SESSION binlog_format = STATEMENT; INSERT INTO host VALUES (3)",
            schema,
            Cancellation
        );
        await fixture.UntilAsync("the chain ends", () => fixture.Newest.Gap is not null);
        var cut = await RestoreAsync(fixture, 3, "--at", "now");

        Assert.Contains(
            pointOnly.Json["findings"]!.AsArray(),
            finding => $"{finding!["code"]}" == "continuous.newer-changes"
        );
        Assert.Equal(["reached"], States(current));
        Assert.Equal(["older"], States(cut));
        Assert.Equal(
            "1,2",
            await server.ScalarAsync("SELECT GROUP_CONCAT(id) FROM host", $"{schema}_copy", Cancellation)
        );
    }

    [Fact, Slow]
    public async Task The_newest_state_has_a_row_for_a_replayed_loss_and_for_a_schema_that_was_never_captured()
    {
        await using var server = await MariaDbServer.StartAsync(
            new() { Variables = new Dictionary<string, string> { ["binlog_format"] = "ROW" } },
            Cancellation
        );
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await using var fixture = await PrepareAsync(server, schema);
        await server.ExecuteAsync("INSERT INTO host SELECT seq FROM seq_2_to_500", schema, Cancellation);
        var good = await fixture.BackUpAsync();
        fixture.Follow();
        await server.ExecuteAsync("DELETE FROM host WHERE id > 5", schema, Cancellation);
        await fixture.CaughtUpAsync();
        await fixture.BackUpAsync();
        await fixture.CaughtUpAsync();

        var replayed = await fixture.RestoreAsync(
            3,
            "run",
            $"{good.Id}",
            "--at",
            "now",
            "--inventory",
            "hosts.yaml",
            "--yes",
            "--json"
        );
        fixture.Lab.Reconfigure($"schemas: [{schema}]", $"schemas: [{schema}, billing]");
        var lacking = await RestoreAsync(fixture, 3);

        Assert.Equal(["reached", "notRestored"], States(replayed));
        Assert.Equal(
            "billing notRestored",
            $"{lacking.Json["rows"]![1]!["name"]} {lacking.Json["rows"]![1]!["state"]}"
        );
    }

    [Fact]
    public async Task A_source_that_is_not_followed_is_refused_for_a_time_and_is_older_for_now()
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        var server = await shared.GetAsync();
        await using var fixture = await PrepareAsync(
            server,
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            $"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}"
        );
        await fixture.BackUpAsync();
        fixture.Follow();
        await etcd.Gateway.PutAsync("/before", "1", Cancellation);
        var moment = await fixture.CaughtUpAsync();

        await RestoreAsync(fixture, 10, "--at", moment);
        Assert.Equal(["older"], States(await RestoreAsync(fixture, 3, "--at", "now")));
        await fixture.RestoreAsync(3, "ls", "latest", "mysql", "--at", moment);

        // Step 2 of the runbook for undoing a change, once a newer point exists.
        await etcd.Gateway.PutAsync("/after", "1", Cancellation);
        await fixture.BackUpAsync();
        var diff = await fixture.RestoreAsync(0, "diff", "latest", "latest", "etcd", "--at", moment, "--json");
        Assert.Equal(
            ["added /before"],
            diff.Json["changes"]!.AsArray().Select(change => $"{change!["change"]} {change["name"]}")
        );
    }

    private static async Task<FollowFixture> PrepareAsync(SqlServer server, string schema, params string[] sources)
    {
        await server.ExecuteAsync(
            "CREATE TABLE host (id INT PRIMARY KEY); INSERT INTO host VALUES (1)",
            schema,
            Cancellation
        );
        var login = $"host: {server.Address}, user: {server.Root.User}, passwordFile: {server.Root.PasswordFile}";
        var fixture = new FollowFixture([
            .. sources,
            $"mysql: {{{login}, schemas: [{schema}]}}",
            $"proof: {{binaries: {{mysql: {Path.GetDirectoryName(StockTools.MariaDb("mariadb-binlog"))}}}}}",
        ]);
        fixture.Lab.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{{login}, overwrite: replace, schemas: {{{schema}: {schema}_copy}}}}\n"
        );
        return fixture;
    }

    private static Task<ProgramRun> RestoreAsync(FollowFixture fixture, int exitCode, params string[] options) =>
        fixture.RestoreAsync(exitCode, ["run", "latest", "--inventory", "hosts.yaml", "--yes", "--json", .. options]);

    private static IEnumerable<string> States(ProgramRun run) =>
        run.Json["rows"]!.AsArray().Select(row => $"{row!["state"]}");
}
