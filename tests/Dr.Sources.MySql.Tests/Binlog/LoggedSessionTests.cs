using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Binlog;

public sealed class LoggedSessionTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // Reads the log file, because mariadb-binlog 10.11 refuses this server.
    [Fact, Slow]
    public async Task Newer_MariaDb_accepts_the_default_collations_that_it_logged()
    {
        await using var server = await MariaDbServer.StartNewerAsync(cancellationToken: Cancellation);
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await server.ExecuteAsync(
            """
            SET NAMES utf8mb4 COLLATE utf8mb4_uca1400_ai_ci; SET character_set_collations = 'latin1=latin1_bin,utf8mb4=uca1400_as_cs';
            CREATE TABLE t (name TEXT) CHARSET utf8mb4
            """,
            schema,
            Cancellation
        );
        await using var log = File.OpenRead(Path.Combine(server.Folder, "data", "binlog.000001"));
        log.Position = 4;
        var query = QueryEvent.Of(BinlogEvent.ReadAll(log, false).Last(logged => logged.Type == BinlogEventType.Query));

        var settings = string.Join(", ", query.Session.SettingsFor(ServerFlavour.Parse("11.8.0-MariaDB", "")));

        await server.ExecuteAsync($"DROP TABLE t; SET SESSION {settings}; {query.Text}", schema, Cancellation);
        Assert.Equal(
            "utf8mb4_uca1400_as_cs",
            await server.ScalarAsync("SELECT COLLATION(MAX(name)) FROM t", schema, Cancellation)
        );
    }

    [Theory]
    [InlineData("NOW()", "UTC", false)]
    [InlineData("NOW()", "CET", true)]
    [InlineData("UUID()", "UTC", true)]
    public void Stored_DDL_that_may_give_a_different_result_is_a_warning(string value, string targetZone, bool warns)
    {
        var session = new LoggedSession(default, [5, 6, .. "SYSTEM"u8]);
        var query = new QueryEvent("cattle", $"ALTER TABLE host ADD a TEXT DEFAULT {value}", session, IsText: true);
        var captured = new Dictionary<string, string> { ["system_time_zone"] = "UTC" };

        var findings = new DefinitionWarnings(["cattle"], captured, targetZone).Of(new LoggedStatement(query), default);

        Assert.Equal(
            warns ? ["mysql.change-not-exact cattle.host"] : [],
            findings.Select(finding => $"{finding.Code} {finding.Subject}")
        );
    }
}
