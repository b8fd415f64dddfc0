using Dr.Sources.MySql.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Missing privileges on a Galera node do not prevent a backup.</summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class GaleraAccountTests(SharedGalera shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_the_account_may_not_desync_is_still_captured_and_this_is_reported()
    {
        var galera = await shared.GetAsync();
        using var fixture = new DumpFixture();
        var (written, node) = (galera.Nodes[0], galera.Nodes[2]);
        var schema = await written.CreateSchemaAsync("", Cancellation);
        await written.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)",
            schema,
            Cancellation
        );
        string[] rights = ["SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS, BINLOG MONITOR, BINLOG ADMIN ON *.*"];
        var account = await written.CreateUserAsync($"plain_{schema}", rights, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(node, cancellationToken: Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var inspection = await ServerCheck.RunAsync(
            DumpFixture.Connection(node, account),
            options,
            _ => null,
            Cancellation
        );
        var dump = await fixture.DumpAsync(node, options, account);

        Assert.Single(inspection.Findings, finding => finding.Code == "mysql.no-desync");
        Assert.Single(dump.Report.Findings, finding => finding.Code == "mysql.no-desync");
        Assert.Equal(("backup-stage", 1L), (dump.Facts.LockStrategy, dump.Facts.Rows));
    }
}
