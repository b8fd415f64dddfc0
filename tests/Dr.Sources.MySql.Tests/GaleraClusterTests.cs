using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>The test kit's Galera cluster is a real one.</summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class GaleraClusterTests(SharedGalera shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_commit_replicates_to_all_nodes_and_a_killed_node_rejoins()
    {
        var cluster = await shared.GetAsync();
        Assert.Equal(3, cluster.Nodes.Count);
        var schema = await cluster.Nodes[0].CreateSchemaAsync("", Cancellation);
        const string table = "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)";
        await cluster.Nodes[0].ExecuteAsync(table, schema, Cancellation);
        await HasAsync(cluster.Nodes[2], schema, "1");
        await cluster.Nodes[2].KillAsync(Cancellation);
        await GaleraCluster.AwaitSyncedAsync(cluster.Nodes[0], 2, Cancellation);
        await cluster.Nodes[0].ExecuteAsync("INSERT INTO t VALUES (2)", schema, Cancellation);
        await cluster.Nodes[2].StartAgainAsync(Cancellation);
        await cluster.AwaitAllSyncedAsync(Cancellation);
        await HasAsync(cluster.Nodes[2], schema, "3");
    }

    private static async Task HasAsync(MariaDbServer node, string schema, string sum) =>
        Assert.Equal(
            sum,
            await node.ScalarAsync(
                $"SET SESSION wsrep_sync_wait = 1; SELECT SUM(id) FROM {schema}.t",
                null,
                Cancellation
            )
        );
}
