using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Servers with unusual settings: the restore gives equal digests or a clear error.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class OddTargetTests(SharedMariaDb mariaDb, SharedMySql mySql, SharedSamples samples) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _origin = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static SqlServerOptions SmallNames { get; } =
        new() { Variables = new Dictionary<string, string> { ["lower_case_table_names"] = "1" } };

    public async ValueTask InitializeAsync() => _origin = await mariaDb.GetAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_character_set_strict_modes_and_smaller_packets_change_nothing(bool isMySql)
    {
        var variables = new Dictionary<string, string>
        {
            ["sql_mode"] =
                "STRICT_ALL_TABLES,NO_ZERO_DATE,NO_ZERO_IN_DATE,ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT",
            ["character_set_server"] = "ucs2",
            ["collation_server"] = "ucs2_general_ci",
            ["max_allowed_packet"] = "2M",
            ["innodb_default_row_format"] = "compact",
            ["default_storage_engine"] = isMySql ? "MyISAM" : "Aria",
        };
        if (isMySql)
        {
            // why: the table `keyless` has no primary key
            variables["sql_require_primary_key"] = "ON";
        }

        var options = new SqlServerOptions { Variables = variables };
        await using SqlServer target = isMySql
            ? await MySqlServer.StartAsync(options, Cancellation)
            : await MariaDbServer.StartAsync(options, Cancellation);
        // why not above: not every server accepts these settings at startup
        var building = isMySql ? "" : ", GLOBAL alter_algorithm = 'INSTANT'";
        var wary = $"SET GLOBAL autocommit = 0, GLOBAL sql_safe_updates = 1{building}";
        await target.ExecuteAsync(wary, null, Cancellation);

        var report = await RunAsync(target);

        Assert.DoesNotContain(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal((report.MySql!.Tables, 0L), (report.MySql!.Equal, report.MySql!.Orphans));
        Assert.Contains(report.Findings, finding => finding.Code == "mysql.row-format");
        Assert.DoesNotContain(
            report.Findings,
            finding => finding.Code is "mysql.table-differs" or "mysql.definition-differs"
        );
    }

    [Fact]
    public async Task A_statement_larger_than_the_packet_limit_fails_and_names_the_setting_to_raise()
    {
        var options = new SqlServerOptions
        {
            Variables = new Dictionary<string, string> { ["max_allowed_packet"] = "64K" },
        };
        await using var target = await MariaDbServer.StartAsync(options, Cancellation);
        var source = (await SamplesAsync()).Source;

        var report = await _fixture.Restore.PreflightAsync(_fixture.Inventory(target), source, [], Cancellation);
        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(target));

        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.packet-too-small");
        Assert.Equal(Severity.Critical, reported.Severity);
        Assert.Equal(ErrorCode.Failed, error.Code);
        Assert.Contains("max_allowed_packet", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_changes_the_case_of_table_names_is_refused_before_anything_is_created()
    {
        await using var target = await MariaDbServer.StartAsync(SmallNames, Cancellation);
        var (schema, source) = await SamplesAsync();

        var report = await _fixture.Restore.PreflightAsync(_fixture.Inventory(target), source, [], Cancellation);

        Assert.True(report.Refused);
        var reported = Assert.Single(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal("mysql.table-name-case", reported.Code);
        Assert.NotEmpty(reported.Hint!);
        await Assert.ThrowsAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(target), source, Cancellation)
        );
        var made = $"SELECT COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = '{schema}'";
        Assert.Equal("0", await target.ScalarAsync(made, cancellationToken: Cancellation));
    }

    [Fact]
    public async Task An_existing_schema_is_detected_in_any_case_if_the_server_lowercases_names()
    {
        await using var target = await MariaDbServer.StartAsync(SmallNames, Cancellation);
        await target.ExecuteAsync("CREATE DATABASE taken; CREATE TABLE taken.t (id INT)", null, Cancellation);
        var (schema, source) = await SamplesAsync();
        var inventory = _fixture.Inventory(target, $"schemas: {{{schema}: TAKEN}}");

        var report = await _fixture.Restore.PreflightAsync(inventory, source, [], Cancellation);

        Assert.Contains(report.Findings, finding => finding is { Code: "mysql.schema-in-use", Subject: "TAKEN" });
    }

    [Fact]
    public async Task Functions_that_a_binary_log_forbids_for_all_accounts_are_refused_before_anything_is_created()
    {
        var (schema, captured) = await SamplesAsync();
        var source = await _fixture.RewriteAsync(captured, "    DETERMINISTIC\n", "", Cancellation);
        var back = _origin.UnusedSchema();

        var error = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.RunAsync(_origin, schema, back, source, Cancellation)
        );

        Assert.Contains("twice", error.Message, StringComparison.Ordinal);
        Assert.Contains("log_bin_trust_function_creators", error.Hint, StringComparison.Ordinal);
        Assert.Empty(await _origin.RowsAsync($"SHOW DATABASES LIKE '{back}'", cancellationToken: Cancellation));
    }

    [Fact]
    public async Task Another_flavour_gets_the_same_rows()
    {
        const string collation = "ALTER DATABASE CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci";

        var report = await RunAsync(await mySql.GetAsync(), collation);

        Assert.DoesNotContain(
            report.Findings,
            finding => finding.Code is "mysql.rows-differ" or "mysql.object-missing"
        );
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
    }

    [Theory]
    [InlineData(false, "ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT,IGNORE_SPACE")]
    [InlineData(false, "STRICT_ALL_TABLES,NO_ZERO_DATE,NO_UNSIGNED_SUBTRACTION,PAD_CHAR_TO_FULL_LENGTH")]
    [InlineData(true, "ANSI_QUOTES,NO_BACKSLASH_ESCAPES")]
    public async Task A_server_with_unusual_SQL_modes_is_captured_like_any_other(bool isMySql, string modes)
    {
        // why not the shared server: its other clients would get these SQL modes too
        var options = new SqlServerOptions { Variables = new Dictionary<string, string> { ["sql_mode"] = modes } };
        await using SqlServer origin = isMySql
            ? await MySqlServer.StartAsync(options, Cancellation)
            : await MariaDbServer.StartAsync(options, Cancellation);
        var target = isMySql ? await mySql.GetAsync() : _origin;
        var schema = await origin.CreateSchemaAsync("CHARACTER SET latin1", Cancellation);
        await Samples.FillAsync(origin, schema, Cancellation);
        await origin.ExecuteAsync(
            """
            CREATE TABLE quoted (c CHAR(9), v VARCHAR(99) DEFAULT 'back\slash') ENGINE=InnoDB;
            INSERT INTO quoted VALUES ('a', 'it''s \ "so"'), ('b ', '\\'), ('', DEFAULT);
            CREATE FUNCTION joined(a VARCHAR(9), b VARCHAR(9)) RETURNS VARCHAR(20) DETERMINISTIC RETURN a || b;
            """,
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(origin, 256 << 10, schema);

        var report = await _fixture.RunAsync(_fixture.Inventory(target), source, Cancellation);

        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        Assert.DoesNotContain(report.Findings, finding => finding.Code.EndsWith("-differs", StringComparison.Ordinal));
        const string question = "SELECT HEX(TRIM(c)), HEX(v), joined(1, 2) FROM quoted ORDER BY 1";
        Assert.Equal(
            await origin.RowsAsync(question, schema, Cancellation),
            await target.RowsAsync(question, schema, Cancellation)
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_full_disk_is_an_error_and_the_run_keeps_its_claim_on_the_schema(bool isMySql)
    {
        const string large = "CREATE TABLE large AS SELECT seq AS id, REPEAT(MD5(seq), 30) AS v FROM seq_1_to_40000";
        await using SqlServer target = isMySql
            ? await MySqlServer.StartAsync(new SqlServerOptions { DiskMiB = 130 }, Cancellation)
            : await MariaDbServer.StartAsync(new SqlServerOptions { DiskMiB = 80 }, Cancellation);

        var source = (await SamplesAsync(large)).Source;
        var preflight = await _fixture.Restore.PreflightAsync(_fixture.Inventory(target), source, [], Cancellation);
        var error = await Assert.ThrowsAnyAsync<DrException>(() => RunAsync(target, large));

        var space = Assert.Single(preflight.Findings, finding => finding.Code == "mysql.room-unknown");
        Assert.Contains("df -h /small/data", space.Hint, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Failed, error.Code);
        Assert.Contains(MySqlSteps.Load, error.Message, StringComparison.Ordinal);
        Assert.Contains("resume", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_binary_log_disk_on_MySQL_fails_the_run_and_the_server_stays_up()
    {
        // why: aborting a write to a non-transactional table would stop the server too
        const string without = "DROP TABLE plain_old";
        var (schema, source) = await SamplesAsync(without);
        var options = new SqlServerOptions
        {
            Variables = new Dictionary<string, string>
            {
                // why there: a container has a 64 MiB disk at that path
                ["log-bin"] = "/dev/shm/binlog",
                ["loose-log-bin-trust-function-creators"] = "ON",
            },
        };
        await using var target = await MySqlServer.StartAsync(options, Cancellation);
        // why not root: the privileges in docs/reference/inventory.md do not allow reading the server's log
        string[] rights = [$"ALL ON {schema}.*", "SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER, SHOW_ROUTINE ON *.*"];
        var account = await target.CreateUserAsync("restorer", rights, Cancellation);
        _fixture.Clock = new HastyClock();
        const string fill = "-e 'DO 0' $(dd if=/dev/zero of=/dev/shm/ballast bs=1M count=60)";
        (await target.ClientAsync(fill, Cancellation)).Succeeded();

        var error = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(target, account: account), source, Cancellation)
        );

        Assert.Contains("disk is full", error.Message, StringComparison.Ordinal);
        Assert.Equal("1", await target.ScalarAsync("SELECT 1", cancellationToken: Cancellation));
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<CapturedSchema> SamplesAsync(string more = "") => samples.GetAsync(_origin, "latin1", 256 << 10, more);

    private async Task<RestoreReport> RunAsync(SqlServer target, string more = "") =>
        await _fixture.RunAsync(_fixture.Inventory(target), (await SamplesAsync(more)).Source, Cancellation);
}
