using System.Text.RegularExpressions;
using Dr.Infrastructure.Files;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>A schema with keys, triggers, a check and a view around the table <c>host</c>, and a point of it.</summary>
internal sealed class TableFixture(SqlServer server, string schema) : IDisposable
{
    private const string Tables = """
        CREATE TABLE account (id INT PRIMARY KEY); CREATE TABLE audit (token INT PRIMARY KEY);
        CREATE TABLE host (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20), account_id INT, token INT, peer INT,
          CONSTRAINT host_account FOREIGN KEY (account_id) REFERENCES account (id), FOREIGN KEY (peer) REFERENCES host (id),
          CONSTRAINT named CHECK (name <> ''), CHECK (token >= 0));
        CREATE TABLE instance (id INT PRIMARY KEY, host_id INT, FOREIGN KEY (host_id) REFERENCES host (id) ON DELETE CASCADE);
        CREATE VIEW host_name AS SELECT name FROM host;
        INSERT INTO account VALUES (1); INSERT INTO host VALUES (1, 'one', 1, NULL, NULL); INSERT INTO instance VALUES (1, 1);
        CREATE TRIGGER another BEFORE UPDATE ON account FOR EACH ROW SET NEW.id = OLD.id;
        CREATE TRIGGER upper_name BEFORE INSERT ON host FOR EACH ROW BEGIN SET NEW.name = UPPER(NEW.name); END;
        CREATE TRIGGER mark_name BEFORE INSERT ON host FOR EACH ROW SET NEW.name = REPLACE(NEW.name, 'X', 'x');
        CREATE TRIGGER record AFTER INSERT ON host FOR EACH ROW INSERT INTO audit SELECT NEW.token FROM DUAL WHERE NEW.token IS NOT NULL
        """;

    public ProgramFixture Programs { get; } = new("restore-table") { Clock = TimeProvider.System };

    public SqlServer Server => server;

    public string Schema => schema;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<TableFixture> StartAsync(SqlServer server)
    {
        var fixture = new TableFixture(server, await server.CreateSchemaAsync(cancellationToken: Cancellation));
        await fixture.ExecuteAsync(Tables);
        await fixture.BackUpAsync();
        return fixture;
    }

    public static string[] Codes(ProgramRun run) =>
        [
            .. run.Json["findings"]!
                .AsArray()
                .Where(finding => $"{finding!["severity"]}" != "notice")
                .Select(finding => $"{finding!["code"]}"),
        ];

    public Task BackUpAsync()
    {
        var connection = new MySqlConnectionOptions
        {
            Host = server.Address,
            User = server.Root.User,
            Password = SecretReference.Parse(server.Root.PasswordFile, server.Root.PasswordFile),
        };
        Programs.Points.Clock.SetUtcNow(Programs.Points.Clock.GetUtcNow().AddMinutes(1));
        return Programs.Points.PointAsync(
            new MySqlSource(
                connection,
                new MySqlCaptureOptions { Schemas = [schema] },
                _ => null,
                Programs.Points.Silent,
                TimeProvider.System
            )
        );
    }

    /// <param name="setting">A key of the inventory's <c>mysql</c> section.</param>
    public string[] Arguments(string setting, params string[] tables)
    {
        Programs.Write(
            "hosts.yaml",
            $"cluster: production\nmysql:\n  host: {server.Address}\n  user: {server.Root.User}\n  passwordFile: {server.Root.PasswordFile}\n  {setting}\n"
        );
        return
        [
            "run",
            "latest",
            "--inventory",
            "hosts.yaml",
            "--yes",
            "--json",
            .. tables.SelectMany(table => new[] { "--table", $"{schema}.{table}" }),
        ];
    }

    public async Task<ProgramRun> RunAsync(int exitCode, params string[] arguments)
    {
        var run = await Programs.RunAsync(RestoreProgram.RunAsync, arguments);
        Assert.True(run.ExitCode == exitCode, $"{run}");
        return run;
    }

    public Task<ProgramRun> ReplaceAsync(int exitCode, params string[] tables) =>
        RunAsync(exitCode, Arguments("overwrite: replace", tables));

    public Task ExecuteAsync(string sql) => server.ExecuteAsync(sql, schema, Cancellation);

    public Task<string?> AskAsync(string sql) => server.ScalarAsync(sql, schema, Cancellation);

    /// <summary>All definitions of the schema, without the counters and the replaced tables.</summary>
    public async Task<string> DefinitionsAsync()
    {
        var rows = new List<IReadOnlyList<string?>>();
        foreach (
            var table in await server.RowsAsync(
                $"SHOW TABLES WHERE Tables_in_{schema} NOT LIKE 'dr_replaced%'",
                schema,
                Cancellation
            )
        )
        {
            rows.AddRange(await server.RowsAsync($"SHOW CREATE TABLE `{table[0]}`", schema, Cancellation));
        }

        rows.AddRange(
            await server.RowsAsync(
                """
                SELECT CONCAT_WS(' ', TRIGGER_NAME, EVENT_OBJECT_TABLE, ACTION_ORDER, TRIM(TRAILING ';' FROM ACTION_STATEMENT)) AS text FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE()
                UNION ALL SELECT ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = DATABASE() ORDER BY text
                """,
                schema,
                Cancellation
            )
        );
        return Regex.Replace(string.Join('\n', rows.SelectMany(row => row)), @" AUTO_INCREMENT=\d+", "");
    }

    /// <summary>Its triggers fire once and in order, and its keys and checks are in force at both ends. Leaves no row.</summary>
    public async Task AssertHostWorksAsync()
    {
        await ExecuteAsync(
            "INSERT INTO host (name, account_id, token) VALUES ('ax', 1, 0); INSERT INTO instance VALUES (99, LAST_INSERT_ID())"
        );
        Assert.Equal("Ax", await AskAsync("SELECT name FROM host JOIN audit USING (token) WHERE token = 0"));
        foreach (
            var violation in (string[])
                [
                    "instance VALUES (98, -1)",
                    "host (name, account_id) VALUES ('x', 99)",
                    "host (name, peer) VALUES ('x', -1)",
                    "host (name) VALUES ('')",
                    "host (token) VALUES (-1)",
                ]
        )
        {
            await Assert.ThrowsAsync<MySqlConnector.MySqlException>(() => ExecuteAsync($"INSERT INTO {violation}"));
        }

        await ExecuteAsync("DELETE FROM host WHERE token = 0; DELETE FROM audit WHERE token = 0");
        Assert.Equal("0", await AskAsync("SELECT COUNT(*) FROM instance WHERE id = 99"));
    }

    public void Dispose() => Programs.Dispose();
}
