using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Definitions and data that an old server accepted, and that a new server would reject with its defaults.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class OldDatabaseTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_legacy_schema_is_restored_despite_stricter_defaults()
    {
        var options = new SqlServerOptions
        {
            Variables = new Dictionary<string, string>
            {
                ["innodb_default_row_format"] = "compact",
                ["innodb_strict_mode"] = "OFF",
            },
        };
        await using var old = await MariaDbServer.StartAsync(options, Cancellation);
        var schema = await old.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        // 11 of them exceed half a page in the COMPACT format; Rancher's container table is that wide
        var wide = string.Join(", ", Enumerable.Range(1, 14).Select(number => $"c{number} VARCHAR(255)"));
        string[] statements =
        [
            $"CREATE TABLE wide (id INT PRIMARY KEY, {wide})",
            "INSERT INTO wide (id, c1, c14) VALUES (1, 'a', 'z')",
            "CREATE TABLE checked (id INT PRIMARY KEY, v INT, CHECK (v > 0))",
            "SET SESSION check_constraint_checks = 0; INSERT INTO checked VALUES (1, -1)",
            "CREATE TABLE stamped (id INT PRIMARY KEY, made TIMESTAMP NOT NULL DEFAULT '2026-01-01 00:00:00')",
            "INSERT INTO stamped (id) VALUES (1)",
            "SET SESSION foreign_key_checks = 0; CREATE TABLE child (id INT PRIMARY KEY, p INT, "
                + "CONSTRAINT to_nowhere FOREIGN KEY (p) REFERENCES nowhere.parent (id))",
            "CREATE PROCEDURE ends_in_a_comment() SELECT 1 -- and nothing more",
            $"CREATE TABLE apart (id INT PRIMARY KEY) ENGINE=MyISAM DATA DIRECTORY='{old.Folder}'",
        ];
        foreach (var statement in statements)
        {
            await old.ExecuteAsync(statement, schema, Cancellation);
        }

        var source = await _fixture.CaptureAsync(old, 1 << 20, schema);
        var target = await mariaDb.GetAsync();

        var report = await _fixture.RunAsync(_fixture.Inventory(target), source, Cancellation);

        Assert.Equal((5, 5), (report.MySql!.Tables, report.MySql!.Equal));
        Assert.Equal(1, report.MySql!.Routines);
        Assert.Equal("1", await target.ScalarAsync("CALL ends_in_a_comment()", schema, Cancellation));
        Assert.Equal(
            [
                $"mysql.clause-skipped {schema}.apart",
                $"mysql.definition-differs {schema}.apart",
                $"mysql.parent-missing {schema}.child",
            ],
            report
                .Findings.Where(finding => finding.Severity > Severity.Notice)
                .Select(finding => $"{finding.Code} {finding.Subject}")
                .Order()
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task The_old_utf8_character_set_is_restored_as_utf8mb3(bool onMySql)
    {
        SqlServer server = onMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await server.ExecuteAsync(
            "CREATE TABLE t (v VARCHAR(9), w VARCHAR(9) CHARACTER SET latin1);"
                + "CREATE TABLE u (v VARCHAR(9) CHARACTER SET utf8mb3) CHARACTER SET latin1;"
                + "SET NAMES utf8mb3; CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);
        var old = await _fixture.RewriteAsync(source, "utf8mb3", "utf8", Cancellation);

        var report = await _fixture.RunAsync(server, schema, $"{schema}_back", old, Cancellation);

        Assert.Equal((2, 2), (report.MySql!.Tables, report.MySql!.Equal));
        Assert.DoesNotContain(report.Findings, finding => finding.Code.EndsWith("-differs", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "`ENCRYPTED`=YES")]
    [InlineData(true, "/*!80016 ENCRYPTION='Y' */", Traits = [Tier.Name, Tier.Slow])]
    public async Task An_encrypted_table_is_restored_on_a_server_without_keys_and_this_is_reported(
        bool onMySql,
        string clause
    )
    {
        SqlServer server = onMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        const string table = "CREATE TABLE t (id INT PRIMARY KEY) COMMENT='locked'; INSERT INTO t VALUES (1)";
        await server.ExecuteAsync(table, schema, Cancellation);
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);
        var locked = await _fixture.RewriteAsync(source, "COMMENT='locked'", clause, Cancellation);

        var report = await _fixture.RunAsync(server, schema, $"{schema}_back", locked, Cancellation);

        Assert.Equal((1, 1), (report.MySql!.Tables, report.MySql!.Equal));
        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.clause-skipped");
        Assert.Equal((Severity.Warning, $"{schema}_back.t"), (reported.Severity, reported.Subject));
    }

    [Fact, Slow]
    public async Task A_foreign_key_to_a_non_unique_key_is_recreated()
    {
        var server = await mySql.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await server.ExecuteAsync(
            "SET SESSION restrict_fk_on_non_standard_key = 0; CREATE TABLE parent (id INT PRIMARY KEY, v INT, KEY (v));"
                + "CREATE TABLE child (v INT, CONSTRAINT loose FOREIGN KEY (v) REFERENCES parent (v))",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(server, schema, $"{schema}_back", source, Cancellation);

        Assert.Equal((1, false), (report.MySql!.ForeignKeys, report.Damaged));
    }

    public void Dispose() => _fixture.Dispose();
}
