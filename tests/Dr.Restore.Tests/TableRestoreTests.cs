using Dr.Infrastructure.Files;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary><c>run --table</c> into a schema that is in use.</summary>
public sealed class TableRestoreTests(SharedMariaDb mariaDb) : IDisposable
{
    private readonly ProgramFixture _fixture = new("restore-table") { Clock = TimeProvider.System };
    private SqlServer _server = null!;
    private string _schema = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_table_is_replaced_alone_and_rows_without_a_parent_are_reported() =>
        await ReplaceAsync(await mariaDb.GetAsync());

    [Fact, Slow]
    public async Task MySql_replaces_a_table_too()
    {
        await using var mySql = new SharedMySql();
        await ReplaceAsync(await mySql.GetAsync());
    }

    [Fact]
    public async Task An_existing_table_is_refused_and_can_be_restored_beside_it()
    {
        await BackUpAsync(await mariaDb.GetAsync());

        var refused = await RunAsync("", "host");
        var unknown = await RunAsync("", "hots");
        var beside = await RunAsync($"schemas: {{{_schema}: {_schema}_back}}", "host", "account");

        Assert.Equal((1, 2, 0), (refused.ExitCode, unknown.ExitCode, beside.ExitCode));
        Assert.Contains($"{_schema}.host,", unknown.Error, StringComparison.Ordinal);
        Assert.Equal("changed,new", await AskAsync("SELECT GROUP_CONCAT(name ORDER BY id) FROM host"));
        Assert.Equal("one", await AskAsync($"SELECT GROUP_CONCAT(name) FROM {_schema}_back.host"));
    }

    [Fact]
    public async Task A_damaged_point_replaces_nothing()
    {
        await BackUpAsync(await mariaDb.GetAsync());
        var data = Assert.Single(
            Directory.GetFiles(_fixture.PathOf("store"), "10-data-*", SearchOption.AllDirectories)
        );
        var bytes = await File.ReadAllBytesAsync(data, Cancellation);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(data, bytes, Cancellation);

        Assert.Equal(4, (await RunAsync("overwrite: replace", "host")).ExitCode);

        Assert.Equal("changed,new", await AskAsync("SELECT GROUP_CONCAT(name ORDER BY id) FROM host"));
        Assert.Equal(
            "3",
            await AskAsync("SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE()")
        );
    }

    public void Dispose() => _fixture.Dispose();

    private async Task ReplaceAsync(SqlServer server)
    {
        await BackUpAsync(server);

        var run = await RunAsync("overwrite: replace", "host");

        Assert.True(run.ExitCode == 3, $"{run}");
        var orphans = Assert.Single(
            run.Json["findings"]!.AsArray(),
            finding => (string)finding!["code"]! == "mysql.orphans"
        )!;
        Assert.Equal($"{_schema}.instance", (string)orphans["subject"]!);
        Assert.Equal("one", await AskAsync("SELECT GROUP_CONCAT(name) FROM host"));
        Assert.Equal("1,2", await AskAsync("SELECT GROUP_CONCAT(host_id ORDER BY id) FROM instance"));
        // The trigger fires, and the new row does not take the id of the orphan's parent.
        await _server.ExecuteAsync("INSERT INTO host (name, account_id) VALUES ('next', 1)", _schema, Cancellation);
        Assert.Equal("3NEXT", await AskAsync("SELECT CONCAT(id, name) FROM host WHERE id > 1"));
        string[] violations =
        [
            "INSERT INTO instance VALUES (9, 99)",
            "INSERT INTO host (name, account_id) VALUES ('x', 99)",
            "INSERT INTO host (name, account_id) VALUES ('', 1)",
        ];
        foreach (var violation in violations)
        {
            await Assert.ThrowsAsync<MySqlConnector.MySqlException>(() =>
                _server.ExecuteAsync(violation, _schema, Cancellation)
            );
        }

        await _server.ExecuteAsync("INSERT INTO instance VALUES (9, 3)", _schema, Cancellation);
    }

    private async Task BackUpAsync(SqlServer server)
    {
        (_server, _schema) = (server, await server.CreateSchemaAsync(cancellationToken: Cancellation));
        await server.ExecuteAsync(
            """
            CREATE TABLE account (id INT PRIMARY KEY);
            CREATE TABLE host (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20), account_id INT,
              CONSTRAINT host_account FOREIGN KEY (account_id) REFERENCES account (id), CONSTRAINT named CHECK (name <> ''));
            CREATE TABLE instance (id INT PRIMARY KEY, host_id INT, CONSTRAINT instance_host FOREIGN KEY (host_id) REFERENCES host (id) ON DELETE CASCADE);
            INSERT INTO account VALUES (1); INSERT INTO host VALUES (1, 'one', 1); INSERT INTO instance VALUES (1, 1);
            CREATE TRIGGER another BEFORE UPDATE ON account FOR EACH ROW SET NEW.id = OLD.id;
            CREATE TRIGGER upper_name BEFORE INSERT ON host FOR EACH ROW BEGIN SET NEW.name = UPPER(NEW.name); END
            """,
            _schema,
            Cancellation
        );
        var connection = new MySqlConnectionOptions
        {
            Host = server.Address,
            User = server.Root.User,
            Password = SecretReference.Parse(server.Root.PasswordFile, server.Root.PasswordFile),
        };
        await _fixture.Points.PointAsync(
            new MySqlSource(
                connection,
                new MySqlCaptureOptions { Schemas = [_schema] },
                _ => null,
                _fixture.Points.Silent,
                TimeProvider.System
            )
        );
        await server.ExecuteAsync(
            "INSERT INTO host VALUES (2, '-', 1); UPDATE host SET name = IF(id = 1, 'changed', 'new'); INSERT INTO instance VALUES (2, 2)",
            _schema,
            Cancellation
        );
    }

    private Task<ProgramRun> RunAsync(string setting, params string[] tables)
    {
        _fixture.Write(
            "hosts.yaml",
            $"cluster: production\nmysql:\n  host: {_server.Address}\n  user: {_server.Root.User}\n  passwordFile: {_server.Root.PasswordFile}\n  {setting}\n"
        );
        return _fixture.RunAsync(
            RestoreProgram.RunAsync,
            [
                "run",
                "latest",
                "--inventory",
                "hosts.yaml",
                "--yes",
                "--json",
                .. tables.SelectMany(table => new[] { "--table", $"{_schema}.{table}" }),
            ]
        );
    }

    private Task<string?> AskAsync(string sql) => _server.ScalarAsync(sql, _schema, Cancellation);
}
