using System.Diagnostics;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Restore.Tests;

/// <summary><c>run --table</c> into a schema that is in use, and that may have changed since the point.</summary>
public abstract class TableRestoreTests(Func<Task<SqlServer>> server) : IAsyncLifetime
{
    private TableFixture _tables = null!;

    private protected TableFixture Tables => _tables;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _tables = await TableFixture.StartAsync(await server());

    [Fact]
    public async Task A_table_is_replaced_and_no_definition_changes()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync("UPDATE host SET name = 'changed'; INSERT INTO host (id, name) VALUES (7, 'new')");

        await _tables.ReplaceAsync(0, "host");

        Assert.Equal(before, await _tables.DefinitionsAsync());
        await _tables.ExecuteAsync("INSERT INTO host (name) VALUES ('next')");
        Assert.Equal("1one,8NExT", await _tables.AskAsync("SELECT GROUP_CONCAT(id, name ORDER BY id) FROM host"));
        await _tables.AssertHostWorksAsync();
    }

    [Fact]
    public async Task If_rows_are_left_without_a_parent_the_old_table_is_kept()
    {
        await _tables.ExecuteAsync("INSERT INTO host (id, name) VALUES (2, 'new'); INSERT INTO instance VALUES (2, 2)");

        var run = await _tables.ReplaceAsync(3, "host");

        Assert.Equal(["mysql.old-table-kept", "mysql.orphans"], TableFixture.Codes(run).Order());
        var old = await _tables.AskAsync("SHOW TABLES LIKE 'dr\\_replaced%'");
        Assert.Equal("2", await _tables.AskAsync($"SELECT COUNT(*) FROM {old}"));
        await _tables.AssertHostWorksAsync();
    }

    [Fact]
    public async Task Every_write_during_the_swap_passes_the_triggers_and_gets_a_new_id()
    {
        using var stop = new CancellationTokenSource();
        await using var connection = await _tables.Server.OpenAsync(_tables.Schema, cancellationToken: Cancellation);
        var ids = new List<long>();
        var writer = Task.Run(
            async () =>
            {
                for (var token = 1; !stop.IsCancellationRequested; token++)
                {
                    await using var insert = new MySqlCommand(
                        $"INSERT INTO host (name, token) VALUES ('a', {token})",
                        connection
                    );
                    await insert.ExecuteNonQueryAsync(Cancellation);
                    ids.Add(insert.LastInsertedId);
                }
            },
            Cancellation
        );

        await _tables.ReplaceAsync(0, "host");
        await stop.CancelAsync();
        await writer;

        Assert.Equal(ids, ids.Distinct());
        Assert.Equal($"{ids.Count}", await _tables.AskAsync("SELECT COUNT(*) FROM audit"));
        Assert.Equal("41", await _tables.AskAsync("SELECT GROUP_CONCAT(DISTINCT HEX(name)) FROM host WHERE token > 0"));
    }

    [Fact, Slow]
    public async Task An_open_transaction_is_named_and_does_not_stop_the_application()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync("UPDATE host SET name = 'changed'");
        await using var forgotten = await _tables.Server.OpenAsync(_tables.Schema, cancellationToken: Cancellation);
        await using var read = new MySqlCommand("BEGIN; SELECT * FROM instance", forgotten);
        await read.ExecuteNonQueryAsync(Cancellation);

        var restoring = _tables.ReplaceAsync(1, "host");
        while (!restoring.IsCompleted)
        {
            Assert.Equal(
                "changed",
                await _tables.AskAsync(
                    "SET lock_wait_timeout = 10; SELECT name FROM host, instance WHERE SLEEP(0.1) = 0"
                )
            );
        }

        Assert.Contains($"session {forgotten.ServerThread} of root", (await restoring).Error, StringComparison.Ordinal);
        await forgotten.CloseAsync();
        await _tables.AssertHostWorksAsync();
        await ResumeAsync();
        Assert.Equal(
            (before, "one"),
            (await _tables.DefinitionsAsync(), await _tables.AskAsync("SELECT name FROM host"))
        );
    }

    [Fact, Slow]
    public async Task A_kill_at_any_point_leaves_the_old_tables_or_the_new_ones()
    {
        var before = await _tables.DefinitionsAsync();
        var states = new HashSet<string?>();
        for (var (delay, hasEnded) = (0, false); !hasEnded; delay += 10 + (delay / 4))
        {
            await _tables.ExecuteAsync("UPDATE host SET name = 'changed'; INSERT IGNORE INTO account VALUES (2)");
            var start = new ProcessStartInfo(
                Path.Combine(AppContext.BaseDirectory, "dr-restore"),
                _tables.Arguments("overwrite: replace", "host", "account")
            )
            {
                WorkingDirectory = _tables.Programs.Folder,
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            };
            using var process = Process.Start(start)!;
            while (
                (await process.StandardError.ReadLineAsync(Cancellation))?.Contains(
                    "mysql/swap-tables",
                    StringComparison.Ordinal
                ) == false
            ) { }

            await Task.Delay(TimeSpan.FromMilliseconds(delay), TimeProvider.System, Cancellation);
            process.Kill();
            await process.WaitForExitAsync(Cancellation);
            await Waiting.UntilAsync(
                "the server has ended its statement",
                Waiting.WaitTimeout,
                async _ =>
                    await _tables.AskAsync(
                        $"SELECT COUNT(*) FROM {_tables.Server.Sessions} WHERE db = DATABASE() AND command = 'Query' AND id <> CONNECTION_ID()"
                    ) == "0",
                Cancellation
            );

            states.Add(await _tables.AskAsync("SELECT CONCAT(name, (SELECT COUNT(*) FROM account)) FROM host"));
            await _tables.AssertHostWorksAsync();
            hasEnded =
                process.ExitCode == 0
                || (await process.StandardError.ReadToEndAsync(Cancellation)).Contains(
                    "end mysql/check-foreign-keys",
                    StringComparison.Ordinal
                );
            await (hasEnded ? Task.CompletedTask : ResumeAsync());
            Assert.Equal(before, await _tables.DefinitionsAsync());
        }

        Assert.Equal(["changed2", "one1"], states.Order());
    }

    [Theory]
    [InlineData(
        "SET foreign_key_checks = 0; ALTER TABLE host DROP FOREIGN KEY host_account; ALTER TABLE account MODIFY id BIGINT",
        "account_id (int)"
    )]
    [InlineData(
        "ALTER TABLE host DROP FOREIGN KEY host_account; DROP TABLE account",
        "account, which no longer exists"
    )]
    [InlineData("CREATE TRIGGER dr_restore_0a1b2c_trigger0 AFTER DELETE ON host FOR EACH ROW DO 1", "ends in 0a1b2c")]
    [InlineData("RENAME TABLE host TO host_damaged", "host_damaged")]
    [InlineData(
        "ALTER TABLE host ADD zone INT; CREATE VIEW zones AS SELECT zone FROM host",
        "zones uses the column zone"
    )]
    [InlineData(
        "ALTER TABLE host ADD zone INT; CREATE TRIGGER later AFTER INSERT ON instance FOR EACH ROW UPDATE host SET zone = 1",
        "later uses the column zone"
    )]
    [InlineData(
        "DROP TRIGGER record; DROP TRIGGER upper_name; DROP TRIGGER mark_name; DROP TABLE audit",
        "record uses audit"
    )]
    public async Task A_table_that_would_break_or_be_broken_is_refused_before_any_change(string change, string reason)
    {
        await _tables.ExecuteAsync(change);
        var before = await _tables.DefinitionsAsync();

        var run = await _tables.ReplaceAsync(1, "host");

        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        Assert.Equal(before, await _tables.DefinitionsAsync());
    }

    [Fact]
    public async Task Tables_whose_keys_were_widened_return_together()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync(
            """
            ALTER TABLE host DROP FOREIGN KEY host_account; ALTER TABLE account MODIFY id BIGINT; ALTER TABLE host MODIFY account_id BIGINT;
            ALTER TABLE host ADD CONSTRAINT host_account FOREIGN KEY (account_id) REFERENCES account (id)
            """
        );

        var run = await _tables.ReplaceAsync(3, "account", "host");

        Assert.Contains("the present form of the column account_id", run.Out, StringComparison.Ordinal);
        Assert.Equal(before, await _tables.DefinitionsAsync());
    }

    [Fact]
    public async Task A_newer_trigger_and_a_newer_referring_table_are_kept()
    {
        var other = await _tables.Server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _tables.ExecuteAsync(
            $"""
            CREATE TRIGGER newer AFTER DELETE ON host FOR EACH ROW DELETE FROM audit WHERE token = OLD.token;
            CREATE TABLE {other}.label (host_id INT, CONSTRAINT labelled FOREIGN KEY (host_id) REFERENCES {_tables.Schema}.host (id))
            """
        );
        var before = await _tables.DefinitionsAsync();

        await _tables.ReplaceAsync(0, "host");

        Assert.Equal(before, await _tables.DefinitionsAsync());
        await _tables.ExecuteAsync($"INSERT INTO {other}.label VALUES (1)");
        await Assert.ThrowsAsync<MySqlException>(() => _tables.ExecuteAsync("DELETE FROM host"));
    }

    [Fact]
    public async Task A_name_with_special_characters_does_not_crash_the_server()
    {
        await _tables.ExecuteAsync(
            "CREATE TABLE `größe-x y` (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES host (id))"
        );
        await _tables.BackUpAsync();
        var before = await _tables.DefinitionsAsync();

        await _tables.ReplaceAsync(0, "größe-x y");
        await _tables.ReplaceAsync(0, "größe-x y");

        Assert.Equal(before, await _tables.DefinitionsAsync());
    }

    [Fact]
    public async Task A_dropped_table_returns_under_the_keys_that_refer_to_it()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync("SET foreign_key_checks = 0; DROP TABLE host");

        await _tables.RunAsync(0, _tables.Arguments("", "host"));

        Assert.Equal(before, await _tables.DefinitionsAsync());
        await _tables.AssertHostWorksAsync();
    }

    [Fact]
    public async Task The_table_that_a_cascade_has_emptied_is_named()
    {
        await _tables.ExecuteAsync("DELETE FROM host");

        var alone = await _tables.ReplaceAsync(3, "host");
        await _tables.ReplaceAsync(0, "host", "instance");

        Assert.Equal(["mysql.cascade-not-undone"], TableFixture.Codes(alone));
        Assert.Contains($"by cascade from {_tables.Schema}.instance", alone.Out, StringComparison.Ordinal);
        Assert.Equal("1", await _tables.AskAsync("SELECT COUNT(*) FROM instance"));
    }

    [Fact]
    public async Task An_existing_table_is_refused_and_its_copy_cannot_change_the_original()
    {
        var (schema, copy) = (_tables.Schema, $"{_tables.Schema}_copy");
        await _tables.ExecuteAsync(
            $"CREATE TRIGGER remove AFTER DELETE ON host FOR EACH ROW DELETE FROM {schema}.instance"
        );
        await _tables.BackUpAsync();

        await _tables.RunAsync(1, _tables.Arguments("", "host"));
        var unknown = await _tables.RunAsync(2, _tables.Arguments("", "hots"));
        var beside = await _tables.RunAsync(0, _tables.Arguments($"schemas: {{{schema}: {copy}}}", "host"));

        Assert.Contains($"{schema}.host,", unknown.Error, StringComparison.Ordinal);
        Assert.Contains("the trigger remove is left out", beside.Out, StringComparison.Ordinal);
        await _tables.ExecuteAsync(
            $"DELETE FROM {copy}.host; INSERT INTO {copy}.host (name, account_id, token) VALUES ('new', 5, 5)"
        );
        Assert.Equal(
            "NEW 1 0",
            await _tables.AskAsync(
                $"SELECT CONCAT_WS(' ', name, (SELECT COUNT(*) FROM instance), (SELECT COUNT(*) FROM audit)) FROM {copy}.host"
            )
        );
    }

    [Fact]
    public async Task A_damaged_point_replaces_nothing()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync("UPDATE host SET name = 'changed'");
        var data = Assert.Single(
            Directory.GetFiles(_tables.Programs.PathOf("store"), "10-data-*", SearchOption.AllDirectories)
        );
        var bytes = await File.ReadAllBytesAsync(data, Cancellation);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(data, bytes, Cancellation);

        await _tables.ReplaceAsync(4, "host");

        Assert.Equal(
            (before, "changed"),
            (await _tables.DefinitionsAsync(), await _tables.AskAsync("SELECT name FROM host"))
        );
    }

    public ValueTask DisposeAsync()
    {
        _tables.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    private Task ResumeAsync() =>
        _tables.RunAsync(
            0,
            "resume",
            new DirectoryInfo(_tables.Programs.PathOf("state/runs"))
                .GetDirectories()
                .MaxBy(run => run.GetFiles().Min(file => file.LastWriteTimeUtc))!
                .Name
        );
}

public sealed class TableRestoreOnMariaDbTests(SharedMariaDb mariaDb)
    : TableRestoreTests(async () => await mariaDb.GetAsync())
{
    [Fact]
    public async Task The_history_of_a_versioned_table_is_kept()
    {
        await Tables.ExecuteAsync(
            "CREATE TABLE price (value INT) WITH SYSTEM VERSIONING; INSERT INTO price VALUES (1); UPDATE price SET value = 2"
        );
        await Tables.BackUpAsync();

        Assert.Contains("mysql.old-table-kept", TableFixture.Codes(await Tables.ReplaceAsync(3, "price")));

        var old = await Tables.AskAsync("SHOW TABLES LIKE 'dr_replaced%'");
        Assert.Equal("2", await Tables.AskAsync($"SELECT COUNT(*) FROM {old} FOR SYSTEM_TIME ALL"));
    }
}

[Slow]
public sealed class TableRestoreOnMySqlTests(TableRestoreOnMySqlTests.MySql8 mySql)
    : TableRestoreTests(() => Task.FromResult(mySql.Server)),
        IClassFixture<TableRestoreOnMySqlTests.MySql8>
{
    public sealed class MySql8 : IAsyncLifetime
    {
        public SqlServer Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await MySqlServer.StartAsync(MySqlVersion.V84, Dataset.Roomy);

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
