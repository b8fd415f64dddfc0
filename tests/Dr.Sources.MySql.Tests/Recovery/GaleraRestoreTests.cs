using Dr.Findings;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Data restored through one Galera node reaches every node, and an unsuitable node is refused.</summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class GaleraRestoreTests(SharedGalera shared) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Edge_cases_captured_on_one_node_are_restored_on_every_node_with_equal_digests()
    {
        var galera = await shared.GetAsync();
        var (written, read, other) = (galera.Nodes[0], galera.Nodes[2], galera.Nodes[1]);
        var (schema, back) = (await written.CreateSchemaAsync("", Cancellation), written.UnusedSchema());
        // why not the MariaDB-only dataset: it starts with a sequence that a cluster cannot create
        await Dataset.EdgeCases.LoadAsync(written, schema, Cancellation);
        await DropUnreplicatedAsync(written, schema);
        await GaleraCluster.AwaitSyncedAsync(read, cancellationToken: Cancellation);
        var source = await _fixture.CaptureAsync(read, 1 << 20, schema);

        var report = await _fixture.RunAsync(written, schema, back, source, Cancellation);

        Assert.DoesNotContain(report.Findings, finding => finding.IsDamage);
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        await GaleraCluster.AwaitSyncedAsync(other, cancellationToken: Cancellation);
        Assert.Equal(await DumpFixture.DigestsAsync(written, schema), await DumpFixture.DigestsAsync(other, back));
    }

    [Fact]
    public async Task A_node_that_is_not_synced_with_its_cluster_is_refused_as_a_target()
    {
        var galera = await shared.GetAsync();
        var node = galera.Nodes[2];
        var well = await _fixture.Restore.PreflightAsync(_fixture.Inventory(node), null, [], Cancellation);
        await node.ExecuteAsync("SET GLOBAL wsrep_desync = ON", null, Cancellation);

        var report = await _fixture.Restore.PreflightAsync(_fixture.Inventory(node), null, [], Cancellation);

        await node.ExecuteAsync("SET GLOBAL wsrep_desync = OFF", null, Cancellation);
        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.galera-not-ready");
        Assert.Equal(Severity.Critical, reported.Severity);
        Assert.Contains("Donor/Desynced", reported.Message, StringComparison.Ordinal);
        Assert.Contains(well.Findings, finding => finding.Code == "mysql.galera-one-writer");
        Assert.DoesNotContain(well.Findings, finding => finding.Code == "mysql.galera-not-ready");
    }

    [Fact]
    public async Task A_cached_sequence_is_restored_onto_a_cluster_without_its_cache()
    {
        var galera = await shared.GetAsync();
        var node = galera.Nodes[0];
        var (schema, back) = (await node.CreateSchemaAsync("", Cancellation), node.UnusedSchema());
        await node.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); CREATE SEQUENCE counter START WITH 100 INCREMENT BY 7 NOCACHE",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(node, 1 << 20, schema);

        var cached = await _fixture.RewriteAsync(source, " nocache ", " cache 20 ", Cancellation);
        await _fixture.RunAsync(node, schema, back, cached, Cancellation);

        const string next = "SELECT NEXT VALUE FOR counter";
        Assert.Equal("100", await node.ScalarAsync(next, back, Cancellation));
        Assert.Equal("107", await node.ScalarAsync(next, back, Cancellation));
    }

    [Fact]
    public async Task A_cluster_builds_no_index_during_the_load()
    {
        var node = (await shared.GetAsync()).Nodes[0];
        var (schema, back) = (await node.CreateSchemaAsync("", Cancellation), node.UnusedSchema());
        const string big =
            "CREATE TABLE big (id INT PRIMARY KEY, text_ VARCHAR(200), KEY by_text (text_)); INSERT INTO big SELECT seq, REPEAT('x', 200) FROM seq_1_to_20000";
        await node.ExecuteAsync($"{big}; {EarlyIndexTests.Analyze}", schema, Cancellation);
        var source = await _fixture.CaptureAsync(node, 1 << 20, schema);

        await _fixture.StopAsync(
            MySqlSteps.Indexes,
            RunEventKind.Started,
            stop => _fixture.RunAsync(node, schema, back, source, stop),
            Cancellation
        );

        Assert.Equal("0", await node.ScalarAsync(EarlyIndexTests.CountIndexes, back, Cancellation));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Rows of non-InnoDB tables stay on the node that they were written to.</summary>
    private static async Task DropUnreplicatedAsync(SqlServer node, string schema)
    {
        const string others =
            "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND engine <> 'InnoDB'";
        var tables = (await node.RowsAsync(others, schema, Cancellation)).Select(row => $"`{row[0]}`");
        await node.ExecuteAsync($"DROP TABLE {string.Join(", ", tables)}", schema, Cancellation);
    }
}
