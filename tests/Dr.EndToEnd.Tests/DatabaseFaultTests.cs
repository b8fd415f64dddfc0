using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Errors name the faulty server or account and give a next step. They never contain a password.</summary>
[Collection(Lanes.Databases)]
public sealed class DatabaseFaultTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_wrong_password_is_refused_and_no_password_is_printed_or_put_on_a_command_line()
    {
        foreach (SqlServer server in new SqlServer[] { await mariaDb.GetAsync(), await mySql.GetAsync() })
        {
            var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
            await server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY)", schema, Cancellation);
            await using var stage = DatabaseStage.Create(server, schema);
            stage.Stage.Environment["DR_DEBUG"] = "1";
            const string Wrong = "a-password-that-is-wrong";
            var file = stage.Stage.File("wrong");
            await File.WriteAllTextAsync(file, Wrong, Cancellation);
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            using var watch = new ArgumentWatch();
            (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
            stage.Aim(server, server.UnusedSchema());
            var restored = (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
            stage.Read(server.Address, server.Root with { PasswordFile = file });
            var refused = (await stage.Stage.Service("backup", Stage.Cluster).RunAsync(Cancellation)).AssertError(
                1,
                server.Address,
                "root"
            );
            stage.Aim(server, server.Root with { PasswordFile = file }, server.UnusedSchema());
            var refusedToo = await stage.Stage.RunOf().RunAsync(Cancellation);
            Assert.NotEqual(0, refusedToo.ExitCode);
            var logs = Directory
                .EnumerateFiles(stage.Stage.File("state"), "*", SearchOption.AllDirectories)
                .Select(File.ReadAllText);
            var seen = string.Concat([
                restored.Output,
                restored.Error,
                refused.Output,
                refused.Error,
                refusedToo.Output,
                refusedToo.Error,
                watch.Seen,
                .. logs,
            ]);
            Assert.DoesNotContain(Wrong, seen, StringComparison.Ordinal);
            Assert.DoesNotContain(SqlServer.RootPassword, seen, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_password_file_that_others_can_read_is_refused()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await using var stage = DatabaseStage.Create(server, schema);
        var file = stage.Stage.File("open");
        await File.WriteAllTextAsync(file, SqlServer.RootPassword, Cancellation);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        stage.Read(server.Address, server.Root with { PasswordFile = file });
        (await stage.Stage.Service("backup", Stage.Cluster).RunAsync(Cancellation)).AssertError(12, file);
    }

    [Fact, Slow]
    public async Task An_account_that_cannot_see_everything_is_refused_instead_of_making_a_partial_dump()
    {
        foreach (SqlServer server in new SqlServer[] { await mariaDb.GetAsync(), await mySql.GetAsync() })
        {
            var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
            await server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY)", schema, Cancellation);
            var blind = await server.CreateUserAsync($"blind_{schema}", [$"SELECT ON {schema}.*"], Cancellation);
            await using var stage = DatabaseStage.Create(server, schema, blind);
            (await stage.Stage.Service("backup", Stage.Cluster).RunAsync(Cancellation)).AssertError(
                1,
                "TRIGGER",
                "EVENT",
                "SHOW VIEW"
            );
        }
    }

    [Fact]
    public async Task A_missing_schema_is_an_error_and_not_an_empty_point()
    {
        await using var stage = DatabaseStage.Create(await mariaDb.GetAsync(), "no_such_schema");
        (await stage.Stage.Service("backup", Stage.Cluster).RunAsync(Cancellation)).AssertError(1, "no_such_schema");
        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
    }

    [Fact, Slow]
    public async Task A_non_empty_schema_is_not_changed_without_replace()
    {
        var server = await mariaDb.GetAsync();
        var (schema, taken) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            await server.CreateSchemaAsync(cancellationToken: Cancellation)
        );
        await Dataset.Cattle.LoadAsync(server, schema, Cancellation);
        await server.ExecuteAsync(
            "CREATE TABLE precious (id INT PRIMARY KEY); INSERT INTO precious VALUES (1)",
            taken,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(server, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        stage.Aim(server, taken);
        (
            await stage
                .Stage.Restore("run", "latest", "--inventory", stage.Stage.Machines.Inventory, "--yes")
                .RunAsync(Cancellation)
        ).AssertError(1, taken);
        Assert.Equal("1", await server.ScalarAsync("SELECT COUNT(*) FROM precious", taken, Cancellation));
        stage.Aim(server, taken, "overwrite: replace");
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        SchemaFingerprint.Same(
            await SchemaFingerprint.OfAsync(server, schema, Cancellation),
            await SchemaFingerprint.OfAsync(server, taken, Cancellation)
        );
    }

    [Theory, Slow]
    [InlineData(false, 96)]
    [InlineData(true, 300)]
    public async Task A_full_disk_on_the_target_fails_the_restore_and_the_error_names_it(bool isMySql, int size)
    {
        var source = await mariaDb.GetAsync();
        var schema = await source.CreateSchemaAsync(cancellationToken: Cancellation);
        await source.ExecuteAsync(
            "CREATE TABLE large (id INT PRIMARY KEY, v VARCHAR(4000)) CHARACTER SET latin1; INSERT INTO large SELECT seq, REPEAT(SHA2(seq, 512), 25) FROM seq_1_to_30000",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(source, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        // MySQL keeps a binary log here, and hangs forever if that runs out of space
        var disk = new SqlServerOptions { DiskMiB = size, BinaryLog = isMySql };
        await using SqlServer target = isMySql
            ? await MySqlServer.StartAsync(disk, Cancellation)
            : await MariaDbServer.StartAsync(disk, Cancellation);
        stage.Aim(target);
        (
            await stage
                .Stage.Restore("run", "latest", "--inventory", stage.Stage.Machines.Inventory, "--yes")
                .RunAsync(Cancellation)
        ).AssertError(1, target.Address);
    }
}
