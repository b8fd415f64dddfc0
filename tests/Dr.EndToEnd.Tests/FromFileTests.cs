using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Compressed files and pipes, through the program.</summary>
[Slow]
public sealed class FromFileTests(SharedMariaDb mariaDb, SharedSource source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_zipped_snapshot_is_restored()
    {
        await using var stage = await source.StageAsync();
        var cluster = await source.GetAsync();
        string[] save = [$"--endpoints={cluster.Endpoints[0]}", "snapshot", "save", stage.File("snapshot")];
        (
            await StockTools.RunAsync(EtcdVersion.V35.Binary("etcdctl"), save, cancellationToken: Cancellation)
        ).Succeeded();
        string[] zip = ["-m", "zipfile", "-c", stage.File("snapshot.zip"), stage.File("snapshot")];
        (await StockTools.RunAsync(StockTools.Python, zip, cancellationToken: Cancellation)).Succeeded();

        (await Run(stage, "snapshot.zip").RunAsync(Cancellation)).AssertExitCode(0);

        var keys = await new Keyspace(cluster.Endpoints).KeysAsync(Cancellation);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Cancellation);
        Assert.Empty(Directory.GetFileSystemEntries(stage.File("state/unpacked")));
    }

    [Fact]
    public async Task A_run_from_a_pipe_is_resumed_from_its_copy_which_is_then_removed()
    {
        var server = await mariaDb.GetAsync();
        var schema = server.UnusedSchema();
        await using var database = DatabaseStage.Create(server, schema);
        var stage = database.Stage;
        database.Aim(server);
        await File.WriteAllTextAsync(
            stage.File("dump.sql"),
            $"""
            SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='';
            USE {schema};
            CREATE TABLE t (id INT);
            INSERT INTO t VALUES (7);
            CREATE VIEW v AS SELECT id FROM {schema}_other.t;
            SET SQL_MODE=@OLD_SQL_MODE;
            """,
            Cancellation
        );

        var piped = Run(stage, "/dev/stdin") with { Prefix = ["bash", "-c", "gzip <dump.sql | \"$@\"", "bash"] };
        (await piped.RunAsync(Cancellation)).AssertError(1, $"{schema}_other");
        await server.ExecuteAsync(
            $"CREATE DATABASE {schema}_other; CREATE TABLE {schema}_other.t (id INT)",
            null,
            Cancellation
        );
        (await stage.Restore("resume", Path.GetFileName(stage.NewestRun)).RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Equal("7", await server.ScalarAsync("SELECT id FROM t", schema, Cancellation));
        Assert.Empty(Directory.GetFileSystemEntries(stage.File("state/unpacked")));
    }

    private static ProgramCall Run(Stage stage, string file) =>
        stage.Restore("run", "--from-file", file, "--inventory", stage.Machines.Inventory, "--yes");
}
