using System.Text.RegularExpressions;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Stored code created under each SQL mode that its server supports.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class SqlModeTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Code_is_restored_with_its_SQL_mode_and_behaves_the_same(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var (schema, source) = await CaptureAsync(server);
        var back = server.UnusedSchema();

        await _fixture.RunAsync(server, schema, back, source, Cancellation);

        Assert.Equal(await FireAsync(server, schema), await FireAsync(server, back));
    }

    [Fact, Slow]
    public async Task Modes_unknown_to_the_other_flavour_are_reported_and_the_code_is_restored()
    {
        var (origin, target) = (await mariaDb.GetAsync(), await mySql.GetAsync());
        var (_, source) = await CaptureAsync(origin);

        var report = await _fixture.RunAsync(_fixture.Inventory(target), source, Cancellation);

        var modes = await ModesAsync(origin);
        // why: that mode concerns accounts and does not affect stored code
        var unknown = modes.Except([.. await ModesAsync(target), "NO_AUTO_CREATE_USER"]).ToList();
        var reported = report.Findings.Where(finding => finding.Code == "mysql.mode-unknown").ToList();
        Assert.Equal((modes.Count, unknown.Count), (report.MySql!.Triggers, reported.Count));
        Assert.All(unknown, mode => Assert.Contains(reported, finding => finding.Message.Contains($" {mode},")));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>A schema with a trigger for each mode.</summary>
    private async Task<(string Schema, RestoreSource Source)> CaptureAsync(SqlServer server)
    {
        var schema = await server.CreateSchemaAsync("", Cancellation);
        const string tables =
            "CREATE TABLE t (id INT PRIMARY KEY); "
            + "CREATE TABLE done (name VARCHAR(40) PRIMARY KEY, joined INT, letters INT, negated INT)";
        await server.ExecuteAsync(tables, schema, Cancellation);
        foreach (var mode in await ModesAsync(server))
        {
            // why these: every mode accepts them, and some modes interpret them differently
            var trigger = $"""
                SET SESSION sql_mode = '{mode}';
                CREATE TRIGGER of_{mode} AFTER INSERT ON t FOR EACH ROW
                  INSERT INTO done VALUES ('{mode}', 1 || 0, LENGTH('\\'), NOT 1 BETWEEN -5 AND 5)
                """;
            await server.ExecuteAsync(trigger, schema, Cancellation);
        }

        return (schema, await _fixture.CaptureAsync(server, 1 << 20, schema));
    }

    /// <summary>The result and the mode of each trigger.</summary>
    private static async Task<IReadOnlyList<IReadOnlyList<string?>>> FireAsync(SqlServer server, string schema)
    {
        await server.ExecuteAsync("INSERT INTO t VALUES (1)", schema, Cancellation);
        const string modes =
            "SELECT TRIGGER_NAME, SQL_MODE FROM information_schema.TRIGGERS "
            + "WHERE TRIGGER_SCHEMA = DATABASE() ORDER BY 1";
        return
        [
            .. await server.RowsAsync("SELECT * FROM done ORDER BY 1", schema, Cancellation),
            .. await server.RowsAsync(modes, schema, Cancellation),
        ];
    }

    private static async Task<IReadOnlyList<string>> ModesAsync(SqlServer server)
    {
        var question =
            server is MySqlServer
                ? "SELECT COLUMN_TYPE FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'information_schema' AND TABLE_NAME = 'TRIGGERS' AND COLUMN_NAME = 'SQL_MODE'"
                : "SELECT ENUM_VALUE_LIST FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = 'SQL_MODE'";
        var known = await server.ScalarAsync(question, cancellationToken: Cancellation);
        return [.. Regex.Matches(known!, @"\b(?!NOT_USED)[A-Z]\w+").Select(match => match.Value)];
    }
}
