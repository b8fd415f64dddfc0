using System.Globalization;
using Dr.Errors;
using Dr.Runs;
using Dr.Sources.MySql.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>During a dump, a DDL statement waits, or the dump detects it and fails.</summary>
[Collection(nameof(DumpCollection))]
public sealed class ChangedDefinitionTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // The server itself rejects the read of a table that was altered before it was read.
    [Theory]
    [InlineData(false, "ALTER TABLE {0}.a ADD COLUMN w INT", "`a` was changed|1412")]
    [InlineData(false, "CREATE TABLE {0}.c (id INT)", "`c` was created")]
    [InlineData(false, "CREATE VIEW {0}.v AS SELECT 1", "`v` was created")]
    [InlineData(false, "CREATE OR REPLACE VIEW {0}.seen AS SELECT 2", "`seen` was changed")]
    [InlineData(false, "DROP VIEW {0}.seen", "`seen` was dropped")]
    [InlineData(false, "RENAME TABLE {0}.a TO {0}.t, {0}.b TO {0}.a, {0}.t TO {0}.b", "renamed to `a`")]
    [InlineData(true, "TRUNCATE TABLE {0}.b", "1412", Traits = [Tier.Name, Tier.Slow])]
    [InlineData(true, "DROP TABLE {0}.b", "1146", Traits = [Tier.Name, Tier.Slow])]
    [InlineData(true, "RENAME TABLE {0}.b TO {0}.c", "1146", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_definition_change_during_the_dump_is_detected(bool isMySql, string change, string reported)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync($"{OneMoment.Accounts}; CREATE VIEW seen AS SELECT 1", schema, Cancellation);
        // why: an account with BACKUP_ADMIN would block the change
        string[] rights = ["SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES ON *.*"];
        var account = isMySql ? await server.CreateUserAsync($"changed_{schema}", rights, Cancellation) : server.Root;
        _fixture.Health = () =>
            server.ExecuteAsync(string.Format(CultureInfo.InvariantCulture, change, schema), null, Cancellation);

        var failure = await Assert.ThrowsAnyAsync<DrException>(() => DumpAsync(server, schema, account));

        Assert.Matches(reported, failure.Message);
        Assert.Contains("definitions", failure.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "mysql.renames-hidden")]
    [InlineData(true, "mysql.no-instance-lock", Traits = [Tier.Name, Tier.Slow])]
    public async Task The_point_warns_if_the_account_cannot_detect_tables_that_swap_names(bool isMySql, string code)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        string[] rights = ["SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES ON *.*"];
        var account = await server.CreateUserAsync($"unseeing_{schema}", rights, Cancellation);

        var dump = await DumpAsync(server, schema, account);

        var reported = Assert.Single(dump.Report.Findings, finding => finding.Code == code);
        Assert.Contains("swap names", reported.Message, StringComparison.Ordinal);
    }

    [Theory, Slow]
    [InlineData("read-lock", "RELOAD, PROCESS", "ALTER TABLE a ADD COLUMN w INT")]
    [InlineData("table-locks", "LOCK TABLES", "ALTER TABLE a ADD COLUMN w INT")]
    [InlineData("table-locks", "LOCK TABLES", "TRUNCATE TABLE a")]
    [InlineData("table-locks", "LOCK TABLES", "DROP TABLE a")]
    [InlineData("table-locks", "LOCK TABLES", "RENAME TABLE a TO c")]
    public async Task MySQL_blocks_definition_changes_during_the_dump(string strategy, string rights, string change)
    {
        var server = await mySql.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        string[] grants = [$"SELECT, SHOW VIEW, TRIGGER, EVENT, BACKUP_ADMIN, {rights} ON *.*"];
        var account = await server.CreateUserAsync($"keeper_{schema}", grants, Cancellation);
        Task changing = Task.CompletedTask;
        _fixture.Health = () =>
        {
            changing = server.ExecuteAsync(change, schema, Cancellation);
            // why: readers also block changes to tables that they have read, but nothing has been read yet
            return DumpFixture.AwaitSessionAsync(server, $"db = '{schema}' AND state = 'Waiting for backup lock'");
        };

        var dump = await DumpAsync(server, schema, account);

        await changing;
        var table = dump.Schema.Tables[0];
        Assert.Equal(strategy, dump.Facts.LockStrategy);
        Assert.Equal(("a", 2, 2L), (table.Name, table.Columns.Count, table.Content.Rows));
    }

    [Fact, Slow]
    public async Task A_definition_change_before_MySQL_takes_the_lock_is_in_the_dump()
    {
        var server = await mySql.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        var changed = 0;
        _fixture.Reported = reported =>
        {
            // why at this step: all definitions have been read, and nothing is locked yet
            if (
                reported is { Step: "mysql/snapshot", Kind: RunEventKind.Started }
                && Interlocked.Exchange(ref changed, 1) == 0
            )
            {
                server.ExecuteAsync("ALTER TABLE a ADD COLUMN w INT", schema, Cancellation).GetAwaiter().GetResult();
            }
        };

        var dump = await DumpAsync(server, schema, server.Root);

        Assert.Equal(1, changed);
        Assert.Equal(3, dump.Schema.Tables[0].Columns.Count);
    }

    [Theory]
    [InlineData(false, "ALL ON *.*")]
    [InlineData(true, "SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS ON *.*", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_table_that_was_read_can_be_altered_before_the_dump_ends(bool isMySql, string grant)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync($"{OneMoment.Accounts}; CREATE VIEW last_ AS SELECT 1", schema, Cancellation);
        var account = await server.CreateUserAsync($"altered_{schema}", [grant], Cancellation);
        const string alter = "SET SESSION lock_wait_timeout = 30; ALTER TABLE a ADD COLUMN w INT";
        _fixture.Started = name =>
            DumpFixture.IsCode(name) ? server.ExecuteAsync(alter, schema, Cancellation) : Task.CompletedTask;

        var options = new MySqlCaptureOptions { Schemas = [schema], Connections = 1 };
        var failure = await Assert.ThrowsAnyAsync<DrException>(() => _fixture.DumpAsync(server, options, account));

        Assert.Contains("`a` was changed", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_that_was_read_can_be_truncated_before_the_dump_ends_and_its_rows_stay_in_the_dump()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync($"{OneMoment.Accounts}; CREATE VIEW last_ AS SELECT 1", schema, Cancellation);
        const string empty = "SET SESSION lock_wait_timeout = 30; TRUNCATE TABLE a";
        _fixture.Started = name =>
            DumpFixture.IsCode(name) ? server.ExecuteAsync(empty, schema, Cancellation) : Task.CompletedTask;

        var dump = await _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema], Connections = 1 });

        Assert.Equal(4, dump.Facts.Rows);
        Assert.Equal("0", await server.ScalarAsync("SELECT COUNT(*) FROM a", schema, Cancellation));
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();

    private Task<Dump> DumpAsync(SqlServer server, string schema, SqlAccount account) =>
        _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema] }, account);
}
