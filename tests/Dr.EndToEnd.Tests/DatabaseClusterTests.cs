using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>One node of a Galera cluster is backed up while the others keep working, whatever happens to the backup.</summary>
[Collection(Lanes.Databases)]
[Slow]
public sealed class DatabaseClusterTests(SharedGalera shared) : IClassFixture<SharedGalera>
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_is_captured_on_one_node_and_restored_through_another()
    {
        var galera = await shared.GetAsync();
        var schema = await galera.Nodes[0].CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        var restored = galera.Nodes[0].UnusedSchema();
        await Dataset.FilledCattle.LoadAsync(galera.Nodes[0], schema, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(galera.Nodes[1], cancellationToken: Cancellation);
        await using var stage = DatabaseStage.Create(galera.Nodes[1], schema);
        await stage.RoundTripAsync(galera.Nodes[0], restored, Cancellation);
        Assert.Equal("OFF", await DesyncAsync(galera.Nodes[1]));
        await GaleraCluster.AwaitSyncedAsync(galera.Nodes[2], cancellationToken: Cancellation);
        SchemaFingerprint.Same(
            await SchemaFingerprint.OfAsync(galera.Nodes[1], schema, Cancellation),
            await SchemaFingerprint.OfAsync(galera.Nodes[2], restored, Cancellation)
        );
    }

    [Fact]
    public async Task Two_tables_are_captured_consistently_during_writes_to_another_node()
    {
        var galera = await shared.GetAsync();
        var (written, read) = (galera.Nodes[0], galera.Nodes[2]);
        var (schema, restored) = (await written.CreateSchemaAsync("", Cancellation), written.UnusedSchema());
        await using var stage = DatabaseStage.Create(read, schema);
        await using (var money = await MovingMoney.StartAsync(written, schema, Cancellation))
        {
            await GaleraCluster.AwaitSyncedAsync(read, cancellationToken: Cancellation);
            var before = money.Moves;
            (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
            Assert.True(money.Moves > before, "nobody wrote while the backup ran");
        }

        stage.Aim(written, restored);
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        await MovingMoney.IsAllThereAsync(written, restored, Cancellation);
    }

    [Fact]
    public async Task A_backup_killed_mid_table_blocks_no_writer_and_the_next_one_undoes_its_desync()
    {
        var galera = await shared.GetAsync();
        var (first, read, last) = (galera.Nodes[0], galera.Nodes[1], galera.Nodes[2]);
        var schema = await first.CreateSchemaAsync("", Cancellation);
        await using (await MovingMoney.StartAsync(first, schema, Cancellation)) { }
        await GaleraCluster.AwaitSyncedAsync(read, cancellationToken: Cancellation);
        await using var stage = DatabaseStage.Create(read, schema);
        await using var slow = new SlowDatabase(read);
        stage.Read(slow.Address, read.Root, slow.Port);
        using (var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster)))
        {
            await slow.StandStillAsync(Cancellation);
            Assert.Equal("ON", await DesyncAsync(read));
            await EverybodyWorksAsync(first, last, schema, "while_it_stands_still");
            Assert.Equal(137, (await backup.KillAsync(Cancellation)).ExitCode);
        }

        slow.GoOn();
        Assert.Equal("ON", await DesyncAsync(read));
        await EverybodyWorksAsync(last, read, schema, "after_the_kill");

        var next = await StoreProof.NextBackupIsUndisturbedAsync(stage.Stage, [], Cancellation);
        Assert.Contains("mysql.desync-left", next["findings"]!.AsArray().Select(Code));
        Assert.Equal("OFF", await DesyncAsync(read));
        await GaleraCluster.AwaitSyncedAsync(read, cancellationToken: Cancellation);
    }

    [Fact]
    public async Task A_restore_killed_while_loading_rows_is_finished_by_resume_on_every_node()
    {
        var galera = await shared.GetAsync();
        var (first, last) = (galera.Nodes[0], galera.Nodes[2]);
        var (schema, restored) = (await first.CreateSchemaAsync("", Cancellation), first.UnusedSchema());
        await using (await MovingMoney.StartAsync(first, schema, Cancellation)) { }
        await using var stage = DatabaseStage.Create(first, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var resumed = (await KilledRun.OfRowsAsync(stage, first, restored, 1 << 20, Cancellation)).AssertExitCode(0);

        var seen = resumed.Json["mySql"]!;
        Assert.Equal((int)seen["tables"]!, (int)seen["equal"]!);
        await GaleraCluster.AwaitSyncedAsync(last, cancellationToken: Cancellation);
        await MovingMoney.IsAllThereAsync(last, restored, Cancellation);
    }

    /// <summary>Checks that schema and row changes on one node replicate to another.</summary>
    private static async Task EverybodyWorksAsync(SqlServer writer, SqlServer other, string schema, string table)
    {
        await writer
            .ExecuteAsync(
                $"CREATE TABLE {table} (id INT PRIMARY KEY); ALTER TABLE {table} ADD COLUMN v INT; INSERT INTO {table} VALUES (1, 2); "
                    + "INSERT INTO n_moves (amount, note) VALUES (0, 'still alive')",
                schema,
                Cancellation
            )
            .WaitAsync(s_timeout, TimeProvider.System, Cancellation);
        await Waiting.UntilAsync(
            $"{table} has arrived at {other.Address}",
            s_timeout,
            async token =>
                await other.ScalarAsync(
                    $"SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = '{schema}' AND table_name = '{table}'",
                    null,
                    token
                ) == "2"
                && await other.ScalarAsync($"SELECT SUM(v) FROM {table}", schema, token) == "2",
            Cancellation
        );
    }

    private static string? Code(JsonNode? finding) => (string?)finding!["code"];

    private static async Task<string?> DesyncAsync(SqlServer node) =>
        (await node.RowsAsync("SHOW GLOBAL VARIABLES LIKE 'wsrep_desync'", null, Cancellation))[0][1];
}
