using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>Following a real server's binary log, and replaying it beside the original.</summary>
public sealed class ContinuousDatabaseTests(SharedMariaDb shared)
{
    private const string Rows = "SELECT GROUP_CONCAT(id, name, note ORDER BY id) FROM host";

    private static readonly SqlServerOptions s_rows = new()
    {
        Variables = new Dictionary<string, string> { ["binlog_format"] = "ROW" },
    };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static string MariaDbPrograms => Path.GetDirectoryName(StockTools.MariaDb("mariadb-binlog"))!;

    private static string MySqlPrograms =>
        Path.GetDirectoryName(TestCache.Require("mysql/8.4.2/bin/mysqlbinlog", "eng/mysql.sh"))!;

    [Fact]
    public async Task MariaDb_is_restored_to_the_moment_before_a_table_was_dropped()
    {
        await using var server = await MariaDbServer.StartAsync(s_rows, Cancellation);
        await RestoreBeforeDropAsync(server, MariaDbPrograms);
    }

    [Fact, Slow]
    public async Task MySql_8_4_is_restored_to_the_moment_before_a_table_was_dropped()
    {
        await using var server = await MySqlServer.StartAsync(MySqlVersion.V84, s_rows, Cancellation);
        await RestoreBeforeDropAsync(server, MySqlPrograms);
    }

    [Fact]
    public async Task A_server_without_a_row_based_log_is_a_finding()
    {
        var server = await shared.GetAsync();
        await using var lab = Lab(
            server,
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            MariaDbPrograms
        );

        lab.Follow();

        await lab.UntilAsync("the obstacle is reported", () => lab.Obstacle is not null);
        Assert.Equal("mysql.not-followed", lab.Obstacle!.Code);
    }

    [Fact, Slow]
    public async Task A_purged_log_is_a_gap_and_a_new_point_ends_it()
    {
        await using var server = await MariaDbServer.StartAsync(s_rows, Cancellation);
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await using var lab = Lab(server, schema, MariaDbPrograms);
        await server.ExecuteAsync("CREATE TABLE host (id INT PRIMARY KEY)", schema, Cancellation);
        await lab.BackUpAsync();
        lab.Follow();
        var before = await lab.CaughtUpAsync();
        await lab.StopAsync();
        var read = await server.ScalarAsync("SHOW MASTER STATUS", schema, Cancellation);
        await server.ExecuteAsync("INSERT INTO host VALUES (1); FLUSH BINARY LOGS", schema, Cancellation);
        var missed = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        // The server keeps a file until its transactions are checkpointed.
        await Waiting.UntilAsync(
            "the log is purged",
            Waiting.WaitTimeout,
            async stop =>
            {
                await server.ExecuteAsync("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY", schema, stop);
                return string.CompareOrdinal(await server.ScalarAsync("SHOW BINARY LOGS", schema, stop), read) > 0;
            },
            Cancellation
        );

        lab.Follow();
        await lab.UntilAsync("a point is requested", () => lab.WantsPoint);
        Assert.Contains("purged", lab.Newest.Gap, StringComparison.Ordinal);
        await lab.BackUpAsync();
        var after = await lab.CaughtUpAsync();

        await lab.RestoreAsync(10, "fetch", "latest", "--at", missed, "--to", "missed");
        await lab.RestoreAsync(0, "fetch", "latest", "--at", before, "--to", "before");
        await lab.RestoreAsync(0, "fetch", "latest", "--at", after, "--to", "after");
    }

    [Theory, Slow]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_server_that_requires_TLS_and_a_client_certificate_is_followed(bool isMariaDb, bool verifyName)
    {
        var options = s_rows with { Tls = true };
        await using SqlServer server = isMariaDb
            ? await MariaDbServer.StartAsync(options, Cancellation)
            : await MySqlServer.StartAsync(MySqlVersion.V84, options, Cancellation);
        var (schema, files) = (await server.CreateSchemaAsync(cancellationToken: Cancellation), server.Certificates!);
        var account = await server.CreateUserAsync(
            "certified",
            ["ALL PRIVILEGES ON *.*"],
            cancellationToken: Cancellation
        );
        await server.ExecuteAsync("ALTER USER certified REQUIRE X509; CREATE TABLE old (id INT)", schema, Cancellation);
        File.SetUnixFileMode(files.KeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        var tls = $"ca: {files.AuthorityFile}, certificate: {files.CertificateFile}, key: {files.KeyFile}";
        await using var lab = Lab(
            server,
            schema,
            isMariaDb ? MariaDbPrograms : MySqlPrograms,
            $"user: {account.User}, passwordFile: {account.PasswordFile}, tls: {{{tls}, verifyName: {(verifyName ? "true" : "false")}}}"
        );
        await lab.BackUpAsync();
        lab.Follow();

        await server.ExecuteAsync("CREATE TABLE newer (id INT)", schema, Cancellation);

        await lab.RestoreAsync(0, "fetch", "latest", "--at", await lab.CaughtUpAsync(), "--to", "out");
        var changes = await File.ReadAllTextAsync(lab.Lab.PathOf("out/mysql/changes.sql"), Cancellation);
        Assert.Contains("CREATE TABLE newer", changes, StringComparison.Ordinal);
    }

    private static FollowFixture Lab(SqlServer server, string schema, string? programs, string? login = null) =>
        new(
            $"mysql: {{host: {server.Address}, {login ?? $"user: {server.Root.User}, passwordFile: {server.Root.PasswordFile}"}, schemas: [{schema}]}}",
            $"proof: {{binaries: {{mysql: {programs}}}}}"
        );

    private static async Task RestoreBeforeDropAsync(SqlServer server, string? programs)
    {
        var (schema, other) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            await server.CreateSchemaAsync(cancellationToken: Cancellation)
        );
        await using var lab = Lab(server, schema, programs);
        await server.ExecuteAsync(
            $"""
            CREATE TABLE host (id INT PRIMARY KEY, name VARCHAR(20)); CREATE TABLE {other}.audit (id INT); CREATE TABLE old (id INT);
            CREATE TABLE label (host INT, FOREIGN KEY (host) REFERENCES host (id) ON DELETE CASCADE);
            INSERT INTO host VALUES (1, 'one'), (2, 'two'); INSERT INTO label VALUES (1), (2);
            CREATE TRIGGER audited AFTER UPDATE ON host FOR EACH ROW INSERT INTO {other}.audit VALUES (NEW.id)
            """,
            schema,
            Cancellation
        );
        await lab.BackUpAsync();
        lab.Follow();
        await server.ExecuteAsync(
            $"""
            UPDATE host SET name = 'größe' WHERE id = 1; DELETE FROM host WHERE id = 2; FLUSH BINARY LOGS;
            ALTER TABLE {schema}.host ADD note CHAR(3) NOT NULL DEFAULT 'ü'; CREATE TABLE {other}.foreign_table (id INT); CREATE USER someone;
            START TRANSACTION; INSERT INTO host (id, name) VALUES (3, 'three'); SAVEPOINT s; INSERT INTO host (id, name) VALUES (4, 'no');
            ROLLBACK TO s; COMMIT
            """,
            schema,
            Cancellation
        );
        await lab.CaughtUpAsync();
        var intact = lab.Segments().Length;
        await server.ExecuteAsync(
            $"""
            CREATE TABLE large (id INT PRIMARY KEY, data LONGBLOB); INSERT INTO large SELECT id, REPEAT('x', 700000) FROM host;
            INSERT INTO large SELECT id + 10, data FROM large; USE {other}; DROP TABLE {schema}.old; USE {schema}; CREATE TABLE old (newer INT)
            """,
            schema,
            Cancellation
        );
        var (moment, expected) = (await lab.CaughtUpAsync(), await server.ScalarAsync(Rows, schema, Cancellation));
        await server.ExecuteAsync(
            "INSERT INTO host (id, name) VALUES (5, 'later'); DROP TABLE label",
            schema,
            Cancellation
        );
        var second = await lab.BackUpAsync();
        await lab.CaughtUpAsync();
        var copy = $"{schema}_restored";
        lab.Lab.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{host: {server.Address}, user: {server.Root.User}, passwordFile: {server.Root.PasswordFile}, schemas: {{{schema}: {copy}}}}}\n"
        );

        // A damaged segment stops the replay halfway. Once it is repaired, a resume applies nothing twice.
        var segment = lab.Segments()
            .Skip(intact)
            .First(path => File.ReadLines(path).First().Contains("storedDigest", StringComparison.Ordinal));
        var bytes = await File.ReadAllBytesAsync(segment, Cancellation);
        File.Delete(segment);
        await File.WriteAllBytesAsync(segment, bytes[..^1], Cancellation);
        await lab.RestoreAsync(4, "run", "latest", "--inventory", "hosts.yaml", "--at", moment, "--yes");
        await File.WriteAllBytesAsync(segment, bytes, Cancellation);

        var run = await lab.Lab.RunAsync(
            RestoreProgram.RunAsync,
            "resume",
            Path.GetFileName(Directory.GetDirectories(lab.Lab.PathOf("state/runs")).Single())
        );

        Assert.True(run.ExitCode is 0 or 3, $"{run}");
        Assert.Equal(
            ("1größeü,3threeü", "1größeü,3threeü"),
            (expected, await server.ScalarAsync(Rows, copy, Cancellation))
        );
        Assert.Equal(
            "1 2800000 0",
            await server.ScalarAsync(
                "SELECT CONCAT_WS(' ', (SELECT GROUP_CONCAT(host) FROM label), (SELECT SUM(LENGTH(data)) FROM large), (SELECT COUNT(newer) FROM old))",
                copy,
                Cancellation
            )
        );
        // The replay touched neither the original nor the schema that is not protected.
        Assert.Equal(
            "1 0",
            await server.ScalarAsync(
                $"SELECT CONCAT_WS(' ', (SELECT COUNT(*) FROM {other}.audit), (SELECT COUNT(newer) FROM old))",
                schema,
                Cancellation
            )
        );
        var proof = await lab.ProveAsync(second);
        Assert.Empty(proof.Findings);
        Assert.Single(proof.Covered);

        await server.ExecuteAsync(
            "SET SESSION sql_log_bin = 0; UPDATE host SET name = 'unlogged' WHERE id = 5; SET SESSION sql_log_bin = 1; TRUNCATE large",
            schema,
            Cancellation
        );
        var third = await lab.BackUpAsync();
        await lab.CaughtUpAsync();
        Assert.Equal("continuous.differs", Assert.Single((await lab.ProveAsync(third)).Findings).Code);

        await server.ExecuteAsync("SET SESSION binlog_format = STATEMENT; DELETE FROM host", schema, Cancellation);
        await lab.UntilAsync("the chain ends", () => lab.Newest.Gap is not null);
        Assert.Contains("as a statement", lab.Newest.Gap, StringComparison.Ordinal);

        await lab.RestoreAsync(0, "fetch", "latest", "--at", moment, "--to", "out");
        await server.ExecuteAsync($"DROP DATABASE {schema}", cancellationToken: Cancellation);
        var scripts = Directory.GetFiles(lab.Lab.PathOf($"out/mysql/{schema}")).Order(StringComparer.Ordinal);
        foreach (var script in scripts.Append(lab.Lab.PathOf("out/mysql/changes.sql")))
        {
            await server.LoadAsync(script, cancellationToken: Cancellation);
        }

        Assert.Equal(expected, await server.ScalarAsync(Rows, schema, Cancellation));
    }
}
