using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Restore.Tests;

public abstract partial class TableRestoreTests
{
    private const string OldTables = "SHOW TABLES LIKE 'dr\\_replaced%'";

    [Fact]
    public async Task A_replaced_table_is_kept_only_if_it_has_rows_that_are_not_stored()
    {
        await _tables.ReplaceAsync(0, "host");
        Assert.Null(await _tables.AskAsync(OldTables));

        await _tables.ExecuteAsync("UPDATE host SET name = 'unstored'");
        var run = await _tables.ReplaceAsync(0, "host");

        var old = await _tables.AskAsync(OldTables);
        Assert.Equal("unstored", await _tables.AskAsync($"SELECT name FROM {old}"));
        Assert.Contains($"kept in {_tables.Schema}.{old}", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_the_account_cannot_see_and_that_refers_to_the_kept_table_is_reported()
    {
        var other = await _tables.Server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _tables.ExecuteAsync(
            $"""
            CREATE TABLE {other}.entry (token INT, FOREIGN KEY (token) REFERENCES {_tables.Schema}.audit (token));
            INSERT INTO audit VALUES (5);
            CREATE USER {other} IDENTIFIED BY '{SqlServer.RootPassword}';
            GRANT ALL ON {_tables.Schema}.* TO {other}
            """
        );

        // MySQL accepts a login without TLS only after a first one.
        (
            await _tables.Server.ClientAsync($"-u{other} -p{SqlServer.RootPassword} -e 'DO 1'", Cancellation)
        ).Succeeded();
        var arguments = _tables.Arguments("overwrite: replace", "audit");
        _tables.Programs.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{socket: {_tables.Server.Socket}, user: {other}, passwordFile: {_tables.Server.Root.PasswordFile}, overwrite: replace}}"
        );

        var run = await _tables.RunAsync(3, arguments);

        Assert.Contains("cannot see still refers to it", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replaced_schema_leaves_an_encrypted_dump_that_the_stock_client_loads()
    {
        // MySQL keeps the semicolon after these, so they would differ from the restored ones.
        await _tables.ExecuteAsync("DROP TRIGGER another; DROP TRIGGER mark_name");
        await _tables.BackUpAsync();
        await _tables.ExecuteAsync("UPDATE host SET name = 'unstored'");

        var run = await _tables.ReplaceAsync(0);

        var file = Assert.Single(
            Directory.GetFiles(_tables.Programs.PathOf("state"), "host.sql.zst.age", SearchOption.AllDirectories)
        );
        Assert.Contains(Path.GetFullPath($"{file}/../.."), run.Out, StringComparison.Ordinal);
        (
            await StockTools.RunAsync(
                "sh",
                ["-c", $"age -d -i identity.age {file} | zstd -d >host.sql"],
                folder: _tables.Programs.Folder,
                cancellationToken: Cancellation
            )
        ).Succeeded();
        var other = await _tables.Server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _tables.Server.LoadAsync(_tables.Programs.PathOf("host.sql"), other, Cancellation);
        Assert.Equal(
            "one unstored",
            await _tables.AskAsync($"SELECT CONCAT(name, ' ', (SELECT name FROM {other}.host)) FROM host")
        );
    }

    [Fact]
    public async Task A_newer_restrict_is_kept_and_any_other_changed_rule_is_reported()
    {
        // This gives the index of the key another name.
        await SetRuleAsync("CASCADE");
        await _tables.BackUpAsync();

        await SetRuleAsync("RESTRICT");
        await _tables.ReplaceAsync(0, "instance");
        await Assert.ThrowsAsync<MySqlException>(() => _tables.ExecuteAsync("DELETE FROM host"));

        await SetRuleAsync("SET NULL");
        var run = await _tables.ReplaceAsync(3, "instance");
        Assert.Contains("ON DELETE CASCADE again, in place of ON DELETE SET NULL", run.Out, StringComparison.Ordinal);

        Task SetRuleAsync(string rule) =>
            _tables.ExecuteAsync(
                $"""
                ALTER TABLE instance DROP FOREIGN KEY instance_ibfk_1;
                ALTER TABLE instance ADD CONSTRAINT instance_ibfk_1 FOREIGN KEY (host_id) REFERENCES host (id) ON DELETE {rule}
                """
            );
    }

    [Fact]
    public async Task A_copy_that_is_ahead_makes_the_newest_state_of_the_primary_older()
    {
        var programs = _tables.Programs;
        await _tables.BackUpAsync();
        (
            await StockTools.RunAsync(
                "sh",
                ["-c", "cp -a store far && cd store/dr/production && rm -r */$(ls points | tail -n 1)"],
                folder: programs.Folder,
                cancellationToken: Cancellation
            )
        ).Succeeded();
        programs.Reconfigure("signing:", "copies: [{name: far, prefix: dr, file: {directory: far}}]\nsigning:");

        var behind = await _tables.ReplaceAsync(3, "host");
        var status = await _tables.RunAsync(3, "status", "--json");
        await _tables.RunAsync(0, [.. _tables.Arguments("overwrite: replace", "host"), "--store", "far"]);
        File.Delete(
            Directory.GetFiles(programs.PathOf("far"), "manifest.json.sig", SearchOption.AllDirectories).Max()!
        );
        await _tables.ReplaceAsync(3, "host");
        Directory.Delete(programs.PathOf("far/dr"), recursive: true);
        var unread = await _tables.ReplaceAsync(0, "host");

        Assert.Equal("older", $"{behind.Json["rows"]![0]!["state"]}");
        Assert.Contains("copy.differs", status.Out, StringComparison.Ordinal);
        Assert.Contains("was not read", unread.Out, StringComparison.Ordinal);
    }
}
