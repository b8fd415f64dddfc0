using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests;

/// <summary>
/// A Galera node is desynced while it is read and always resynced afterwards, and cluster problems are reported. No test may write to the
/// third node, because a node that has received writes stays in service.
/// </summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class GaleraTests(SharedGalera shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_is_desynced_only_while_it_is_read_and_the_next_run_cleans_up_after_a_crashed_one()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[2];
        var schema = await galera.Nodes[0].CreateSchemaAsync("", Cancellation);
        await Dataset.FilledCattle.LoadAsync(galera.Nodes[0], schema, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(node, cancellationToken: Cancellation);
        await GaleraCluster.AwaitSyncedAsync(galera.Nodes[1], cancellationToken: Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };
        var during = "";
        IReadOnlyList<string> reported = [];
        fixture.Health = async () => (during, reported) = (await DesyncAsync(node), await CodesAsync(node, schema));

        var dump = await fixture.DumpAsync(node, options);

        Assert.Equal("ON", during);
        Assert.DoesNotContain("mysql.desync-left", reported);
        Assert.Equal("OFF", await DesyncAsync(node));
        Assert.Equal("galera", dump.Facts.Role);
        Assert.Contains(':', dump.Facts.Position!.Galera!);
        Assert.Equal(await DumpFixture.DigestsAsync(galera.Nodes[1], schema), dump.Digests);

        await DieAsync(fixture, node, options);
        Assert.Equal("ON", await DesyncAsync(node));
        await Waiting.UntilAsync(
            "a check tells of it",
            Waiting.WaitTimeout,
            async _ => (await CodesAsync(node, schema)).Contains("mysql.desync-left"),
            Cancellation
        );
        fixture.Health = () => Task.CompletedTask;
        var next = await fixture.DumpAsync(node, options);

        Assert.Contains(next.Report.Findings, finding => finding.Code == "mysql.desync-left");
        Assert.Equal("OFF", await DesyncAsync(node));
    }

    [Fact]
    public async Task A_node_is_resynced_even_if_its_connections_are_lost()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[2];
        var schema = await TableAsync(galera, node);
        var capture = await fixture
            .Source(node, new MySqlCaptureOptions { Schemas = [schema] })
            .BeginAsync(Cancellation);
        var during = await DesyncAsync(node);

        await node.KillConnectionsAsync(node.Root.User, Cancellation);
        await capture.DisposeAsync();

        Assert.Equal(("ON", "OFF"), (during, await DesyncAsync(node)));
    }

    [Fact]
    public async Task A_node_that_dies_while_it_is_read_is_reported_and_captured_again_after_it_restarts()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[2];
        var schema = await galera.Nodes[0].CreateSchemaAsync("", Cancellation);
        await Dataset.FilledCattle.LoadAsync(galera.Nodes[0], schema, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(node, cancellationToken: Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema], ChunkSize = 64 << 10 };
        fixture.Started = name =>
            $"{name}".Contains("10-data-00003", StringComparison.Ordinal)
                ? node.KillAsync(Cancellation)
                : Task.CompletedTask;

        var failure = await Assert.ThrowsAnyAsync<DrException>(() => fixture.DumpAsync(node, options));

        await node.StartAgainAsync(Cancellation);
        await galera.AwaitAllSyncedAsync(Cancellation);
        fixture.Started = _ => Task.CompletedTask;
        var next = await fixture.DumpAsync(node, options);
        Assert.Contains(node.Address, failure.Message, StringComparison.Ordinal);
        Assert.Equal("OFF", await DesyncAsync(node));
        Assert.Equal(await DumpFixture.DigestsAsync(galera.Nodes[1], schema), next.Digests);
    }

    [Theory]
    [InlineData("ALTER TABLE t ADD COLUMN w INT")]
    [InlineData("TRUNCATE TABLE t")]
    [InlineData("DROP TABLE t")]
    public async Task A_definition_change_through_another_node_is_detected(string change)
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var (node, other) = (galera.Nodes[2], galera.Nodes[0]);
        var schema = await TableAsync(galera, node);
        fixture.Health = async () =>
        {
            await other.ExecuteAsync(change, schema, Cancellation);
            // why: DDL is applied in the same order on every node, so a node that has this change has the other one too
            var behind = await other.CreateSchemaAsync("", Cancellation);
            await Waiting.UntilAsync(
                "the change has arrived",
                Waiting.WaitTimeout,
                async token => (await node.RowsAsync($"SHOW DATABASES LIKE '{behind}'", null, token)).Count > 0,
                Cancellation
            );
        };

        var options = new MySqlCaptureOptions { Schemas = [schema] };
        var failure = await Assert.ThrowsAnyAsync<DrException>(() => fixture.DumpAsync(node, options));

        Assert.Contains("definitions", failure.Hint, StringComparison.Ordinal);
        Assert.Equal("OFF", await DesyncAsync(node));
    }

    [Fact]
    public async Task The_dump_of_a_node_locked_by_another_session_times_out_and_the_node_is_resynced()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture { Clock = new Recovery.HastyClock() };
        var node = galera.Nodes[2];
        var schema = await TableAsync(galera, node);
        await using var holder = await node.OpenAsync(schema, cancellationToken: Cancellation);
        await new MySqlCommand("BACKUP STAGE START", holder).ExecuteNonQueryAsync(Cancellation);

        var options = new MySqlCaptureOptions { Schemas = [schema], LockTimeout = TimeSpan.FromSeconds(1) };
        var failure = await Assert.ThrowsAnyAsync<DrException>(() => fixture.DumpAsync(node, options));

        Assert.Contains("1205", failure.Message, StringComparison.Ordinal);
        Assert.Equal("OFF", await DesyncAsync(node));
        await new MySqlCommand("BACKUP STAGE END", holder).ExecuteNonQueryAsync(Cancellation);
    }

    [Fact]
    public async Task A_node_with_wsrep_sync_wait_is_captured_while_other_nodes_receive_writes()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[2];
        var schema = await TableAsync(galera, node);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        await node.ExecuteAsync("SET GLOBAL wsrep_sync_wait = 7", null, Cancellation);
        var writing = WriteAsync(galera.Nodes[0], schema, enough.Token);
        try
        {
            var dump = await fixture.DumpAsync(node, new MySqlCaptureOptions { Schemas = [schema] });
            var seen = await DumpFixture.AskEachAsync(node, schema, $"SELECT COUNT(*) FROM {schema}.t");

            Assert.Equal("backup-stage", dump.Facts.LockStrategy);
            Assert.NotEqual(0, dump.Facts.Rows);
            Assert.Equal((8, 1), (seen.Count, seen.Values.Distinct().Count()));
        }
        finally
        {
            await enough.CancelAsync();
            await writing;
            await node.ExecuteAsync("SET GLOBAL wsrep_sync_wait = 0", null, Cancellation);
        }
    }

    [Fact]
    public async Task A_desync_set_by_another_client_is_reported_and_left_in_place()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[2];
        var schema = await TableAsync(galera, node);
        var options = new MySqlCaptureOptions { Schemas = [schema] };
        // why: a desync that Dr has ended must leave no marker that makes Dr treat the next desync as its own
        await fixture.DumpAsync(node, options);
        await node.ExecuteAsync("SET GLOBAL wsrep_desync = ON", null, Cancellation);

        var dump = await fixture.DumpAsync(node, options);

        Assert.Contains(dump.Report.Findings, finding => finding.Code == "mysql.desynced");
        Assert.Equal("ON", await DesyncAsync(node));
        await node.ExecuteAsync("SET GLOBAL wsrep_desync = OFF", null, Cancellation);
    }

    [Fact]
    public async Task Writes_on_several_nodes_are_reported_and_writes_on_one_node_are_not()
    {
        var galera = await shared.GetAsync();
        var schema = await TableAsync(galera, galera.Nodes[1]);
        using var enough = new UntilDisposed(Cancellation);

        var first = WriteAsync(galera.Nodes[0], schema, enough.Token);
        var ofOne = await CodesAsync(galera.Nodes[0], schema);
        var ofReader = await CodesAsync(galera.Nodes[1], schema);
        var second = WriteAsync(galera.Nodes[1], schema, enough.Token);
        var ofTwo = await CodesAsync(galera.Nodes[0], schema);

        await enough.CancelAsync();
        await Task.WhenAll(first, second);
        Assert.DoesNotContain("mysql.galera-writers", ofOne.Concat(ofReader));
        Assert.Contains("mysql.galera-writers", ofTwo);
        Assert.Contains("mysql.galera-writer", ofOne);
        Assert.DoesNotContain("mysql.galera-writer", ofReader);
    }

    [Fact]
    public async Task The_writer_node_stays_in_service_while_it_is_read()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var node = galera.Nodes[0];
        var schema = await node.CreateSchemaAsync("", Cancellation);
        await Dataset.FilledCattle.LoadAsync(node, schema, Cancellation);
        var during = "";
        fixture.Health = async () => during = await DesyncAsync(node);

        var dump = await fixture.DumpAsync(node, new MySqlCaptureOptions { Schemas = [schema] });

        Assert.Equal("OFF", during);
        Assert.Contains(dump.Report.Findings, finding => finding.Code == "mysql.galera-writer");
    }

    [Fact]
    public async Task A_cluster_that_cannot_lose_a_member_is_reported()
    {
        var galera = await shared.GetAsync();
        var schema = await galera.Nodes[0].CreateSchemaAsync("", Cancellation);
        await galera.Nodes[2].StopAsync(Cancellation);
        await GaleraCluster.AwaitSyncedAsync(galera.Nodes[0], 2, Cancellation);

        var inspection = await InspectAsync(galera.Nodes[0], schema);

        await galera.Nodes[2].StartAgainAsync(Cancellation);
        await galera.AwaitAllSyncedAsync(Cancellation);
        var reported = Assert.Single(inspection.Findings, finding => finding.Code == "mysql.galera-small");
        Assert.Contains("has 2 members", reported.Message, StringComparison.Ordinal);
    }

    private static Task<ServerInspection> InspectAsync(SqlServer node, string schema) =>
        ServerCheck.RunAsync(
            DumpFixture.Connection(node),
            new MySqlCaptureOptions { Schemas = [schema] },
            _ => null,
            Cancellation
        );

    private static async Task<IReadOnlyList<string>> CodesAsync(SqlServer node, string schema)
    {
        var inspection = await InspectAsync(node, schema);
        var findings = inspection.Findings.Concat(RancherRequirements.Of(inspection.Survey, nodes: 1, node.Address));
        return [.. findings.Select(finding => finding.Code)];
    }

    /// <summary>A schema with a table, written through another node and replicated to the given one.</summary>
    private static async Task<string> TableAsync(GaleraCluster galera, MariaDbServer node)
    {
        var schema = await galera.Nodes[0].CreateSchemaAsync("", Cancellation);
        await galera.Nodes[0].ExecuteAsync("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)", schema, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(node, cancellationToken: Cancellation);
        return schema;
    }

    private static async Task WriteAsync(SqlServer node, string schema, CancellationToken enough)
    {
        await using var connection = await node.OpenAsync(schema, cancellationToken: Cancellation);
        while (!enough.IsCancellationRequested)
        {
            await using var command = connection.CreateCommand();
            command.CommandText = "INSERT INTO t VALUES ()";
            await command.ExecuteNonQueryAsync(Cancellation);
        }
    }

    /// <summary>The state after a machine crashes or loses its network: the node stays desynced.</summary>
    private static async Task DieAsync(DumpFixture fixture, SqlServer node, MySqlCaptureOptions options)
    {
        await using var proxy = FaultProxy.Before(node.Address, SqlServer.Port);
        var connection = DumpFixture.Connection(node) with { Host = "127.0.0.1", Port = proxy.Port };
        var source = new MySqlSource(connection, options, _ => null, fixture, TimeProvider.System);
        var capture = await source.BeginAsync(Cancellation);
        await proxy.RefuseAsync();
        await capture.DisposeAsync();
    }

    private static async Task<string?> DesyncAsync(SqlServer node) =>
        (await node.RowsAsync("SHOW GLOBAL VARIABLES LIKE 'wsrep_desync'", null, Cancellation))[0][1];
}
