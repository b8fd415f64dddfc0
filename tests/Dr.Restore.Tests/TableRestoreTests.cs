using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Restore.Tests;

/// <summary><c>run --table</c> into a schema that is in use, and that may have changed since the point.</summary>
public abstract partial class TableRestoreTests(Func<Task<SqlServer>> server) : IAsyncLifetime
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
}
