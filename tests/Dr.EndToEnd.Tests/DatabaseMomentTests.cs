using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A dump is consistent whatever happens on the server meanwhile, or no point is created.</summary>
[Collection(Lanes.Databases)]
[Slow]
public sealed class DatabaseMomentTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_tables_are_captured_consistently_during_writes_to_MariaDB() =>
        await MoveAndRestoreAsync(await mariaDb.GetAsync());

    [Fact]
    public async Task Two_tables_are_captured_consistently_during_writes_to_MySQL() =>
        await MoveAndRestoreAsync(await mySql.GetAsync());

    [Theory]
    [InlineData("ALTER TABLE a_purse ADD COLUMN late INT DEFAULT 7", false)]
    [InlineData("ALTER TABLE m_ballast ADD COLUMN late INT DEFAULT 7", true)]
    [InlineData("DROP TABLE z_purse", false)]
    [InlineData("TRUNCATE TABLE z_purse", false)]
    [InlineData("RENAME TABLE z_purse TO y_purse", false)]
    public async Task DDL_during_a_dump_fails_the_backup_or_waits_until_the_old_state_is_captured(
        string change,
        bool waits
    )
    {
        var source = await mariaDb.GetAsync();
        await using var stage = await BallastAsync(source, "connections: 1");
        var before = await SchemaFingerprint.OfAsync(source, stage.Schema, Cancellation);
        await using var slow = Slow(stage);
        using var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster));
        await slow.StandStillAsync(Cancellation);

        var changing = source.ExecuteAsync(change, stage.Schema, Cancellation);
        await Waiting.UntilAsync(
            "the statement has completed or waits for a lock",
            Waiting.WaitTimeout,
            // Any statement may wait briefly for a lock of the server's own, such as that of the purge.
            async _ =>
                changing.IsCompleted || (waits && await WaitsAsync(source, stage.Schema)),
            Cancellation
        );
        Assert.Equal(waits, !changing.IsCompleted);
        slow.GoOn();
        var ended = await backup.EndAsync(Cancellation);
        await changing;

        Assert.NotEqual(before, await SchemaFingerprint.OfAsync(source, stage.Schema, Cancellation));
        // A statement that waited runs as soon as its table has been read: before or after the last comparison of definitions.
        if (!waits || ended.ExitCode != 0)
        {
            ended.AssertError(1, stage.Schema, change.Split(' ')[2]);
            Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
            return;
        }

        var restored = source.UnusedSchema();
        stage.Aim(source, restored);
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Equal(before, await SchemaFingerprint.OfAsync(source, restored, Cancellation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_is_killed_in_the_middle_of_a_table_leaves_no_point(bool isMySql)
    {
        SqlServer source = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var account = await source.CreateUserAsync(
            $"dump_{source.UnusedSchema()}",
            ["ALL PRIVILEGES ON *.*"],
            Cancellation
        );
        await using var stage = await BallastAsync(source, account);
        await using var slow = Slow(stage, account);
        using var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster));
        await slow.StandStillAsync(Cancellation);
        Assert.True(await source.KillConnectionsAsync(account.User, Cancellation) > 1);
        slow.GoOn();
        (await backup.EndAsync(Cancellation)).AssertError(1, slow.Address);
        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_server_killed_during_a_backup_leaves_no_point_and_the_next_backup_is_complete(bool isMySql)
    {
        await using SqlServer source = isMySql
            ? await MySqlServer.StartAsync(cancellationToken: Cancellation)
            : await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        await using var stage = await BallastAsync(source);
        await using (var slow = Slow(stage))
        {
            using var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster));
            await slow.StandStillAsync(Cancellation);
            await source.KillAsync(Cancellation);
            slow.GoOn();
            (await backup.EndAsync(Cancellation)).AssertError(1, slow.Address);
        }

        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
        await source.StartAgainAsync(Cancellation);
        stage.Read(source.Address, source.Root);
        await StoreProof.NextBackupIsUndisturbedAsync(stage.Stage, [], Cancellation);
    }

    private static async Task MoveAndRestoreAsync(SqlServer server)
    {
        var (schema, restored) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            server.UnusedSchema()
        );
        await using var stage = DatabaseStage.Create(server, schema);
        int before,
            after;
        await using (var money = await MovingMoney.StartAsync(server, schema, Cancellation))
        {
            before = money.Moves;
            (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
            after = money.Moves;
        }

        stage.Aim(server, restored);
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        await MovingMoney.IsAllThereAsync(server, restored, Cancellation);
        var captured = int.Parse((await server.ScalarAsync("SELECT COUNT(*) FROM n_moves", restored, Cancellation))!);
        // why: a writer may have committed but not yet counted when the backup started or the test read the count
        Assert.InRange(captured, before, after + 3);
        Assert.True(after > before, "nobody wrote while the backup ran");
    }

    private static async Task<DatabaseStage> BallastAsync(SqlServer source, params string[] more) =>
        await BallastAsync(source, source.Root, more);

    private static async Task<DatabaseStage> BallastAsync(SqlServer source, SqlAccount account, params string[] more)
    {
        var schema = await source.CreateSchemaAsync(cancellationToken: Cancellation);
        await using (await MovingMoney.StartAsync(source, schema, Cancellation)) { }

        return DatabaseStage.Create(source, schema, account, more);
    }

    /// <summary>A network that stalls in the middle of the largest table.</summary>
    private static SlowDatabase Slow(DatabaseStage stage, SqlAccount? account = null)
    {
        var slow = new SlowDatabase(stage.Source);
        stage.Read(slow.Address, account ?? stage.Source.Root, slow.Port);
        return slow;
    }

    private static async Task<bool> WaitsAsync(SqlServer server, string schema) =>
        await server.ScalarAsync(
            $"SELECT COUNT(*) FROM {server.Sessions} WHERE db = '{schema}' AND state = 'Waiting for table metadata lock'",
            null,
            Cancellation
        ) != "0";
}
