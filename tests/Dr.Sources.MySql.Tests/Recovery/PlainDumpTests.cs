using Dr.Application.InputFiles;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Files of stock mariadb-dump, restored without a point.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class PlainDumpTests(SharedMariaDb mariaDb, SharedSamples samples) : IAsyncLifetime
{
    private const string Everything = "--routines --events --triggers --single-transaction";
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _schema = "";
    private string _back = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Inventory Inventory => _fixture.Inventory(_server, $"schemas: {{{_schema}: {_back}}}");

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        _schema = (await samples.GetAsync(_server, "latin1")).Name;
        _back = _server.UnusedSchema();
    }

    [Theory]
    [InlineData("")]
    [InlineData("--databases")]
    [InlineData("--hex-blob --skip-extended-insert")]
    [InlineData("--default-character-set=latin1")]
    public async Task A_dump_from_stock_tools_is_recognized_by_its_content_and_restored(string how)
    {
        var source = PlainFile.Recognise(await DumpAsync($"{Everything} {how}"));

        Assert.IsType<RestoreSource.FromDump>(source);
        var report = await _fixture.RunAsync(Inventory, source, Cancellation);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Null(report.MySql!.Equal);
        Assert.Equal(
            (28_010L, 0L, report.MySql!.Tables),
            (report.MySql!.Rows, report.MySql!.Orphans, report.MySql!.Sound)
        );
        await Samples.AssertEqualAsync(_server, _schema, _back, Cancellation);
    }

    [Fact]
    public async Task A_dump_restored_under_another_name_does_not_touch_the_old_schema()
    {
        await FillOwnAsync();
        await _server.ExecuteAsync(
            "CREATE TABLE there (id INT PRIMARY KEY); CREATE SEQUENCE counter;"
                + "CREATE TABLE numbered (id BIGINT NOT NULL DEFAULT NEXT VALUE FOR counter PRIMARY KEY);"
                + $"CREATE VIEW both_ AS SELECT p.id FROM parent p LEFT JOIN {_schema}.there o ON o.id = p.id;"
                + $"CREATE TRIGGER {_schema}.named BEFORE INSERT ON {_schema}.parent FOR EACH ROW SET NEW.name = 'x';"
                // why: a dump alters the schema around objects that were created under a different collation
                + "ALTER DATABASE CHARACTER SET utf8mb4",
            _schema,
            Cancellation
        );

        var report = await _fixture.RunAsync(Inventory, PlainFile.Recognise(await DumpAsync(Everything)), Cancellation);

        Assert.DoesNotContain(report.Findings, finding => finding.Code == "mysql.old-schema-named");
        Assert.Equal(2, report.MySql!.Triggers);
        const string collations = "SELECT DATABASE_COLLATION FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = ";
        Assert.Equal(
            "latin1_swedish_ci",
            await _server.ScalarAsync($"{collations}'{_back}'", cancellationToken: Cancellation)
        );
    }

    [Fact]
    public async Task Surrogates_and_binary_data_with_the_same_bytes_are_restored_unchanged()
    {
        await FillOwnAsync();
        await _server.ExecuteAsync(
            "CREATE TABLE halves (id INT PRIMARY KEY, v VARCHAR(9) CHARACTER SET ucs2, b BLOB);"
                + "INSERT INTO halves VALUES (1, X'D83D0041', X'EDA0BD41'), (2, X'0041DE00', X'EDA0')",
            _schema,
            Cancellation
        );

        await _fixture.RunAsync(Inventory, PlainFile.Recognise(await DumpAsync(Everything)), Cancellation);

        const string bytes = "SELECT HEX(v), HEX(b) FROM halves ORDER BY id";
        Assert.Equal(
            await _server.RowsAsync(bytes, _schema, Cancellation),
            await _server.RowsAsync(bytes, _back, Cancellation)
        );
    }

    [Fact]
    public async Task Events_are_enabled_only_after_verification()
    {
        const string events =
            "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' AND EVENT_SCHEMA = ";
        var file = await DumpAsync(Everything);
        // why: some versions of MariaDB's tools start dumps without the M
        var text = await File.ReadAllTextAsync(file, Cancellation);
        await File.WriteAllTextAsync(
            file,
            text.Replace("/*M!999999", "/*!999999", StringComparison.Ordinal),
            Cancellation
        );
        var source = PlainFile.Recognise(file);
        var before = "";
        _fixture.OnEvent = reported =>
        {
            if (reported is { Step: MySqlSteps.Verify, Kind: RunEventKind.Ended })
            {
                before = _server.ScalarAsync($"{events}'{_back}'").GetAwaiter().GetResult();
            }
        };

        var report = await _fixture.RunAsync(Inventory, source, Cancellation);

        Assert.Equal(("0", 1), (before, report.MySql!.Events));
        Assert.Equal("1", await _server.ScalarAsync($"{events}'{_back}'", cancellationToken: Cancellation));
    }

    [Theory]
    [InlineData("")]
    [InlineData("--skip-comments --databases")]
    public async Task A_truncated_dump_is_refused_before_anything_is_created(string how)
    {
        var whole = await DumpAsync($"{Everything} {how}");
        var cut = _fixture.File("cut.sql");
        var bytes = await File.ReadAllBytesAsync(whole, Cancellation);
        // why there: after a complete statement, only the missing end marker reveals the truncation
        var end = bytes.AsSpan(0, bytes.Length / 2).LastIndexOf(";\n"u8) + 2;
        await File.WriteAllBytesAsync(cut, bytes[..end], Cancellation);

        var error = await Assert.ThrowsAsync<IntegrityException>(() =>
            _fixture.RunAsync(Inventory, PlainFile.Recognise(cut), Cancellation)
        );

        Assert.Contains("not a complete dump", error.Message, StringComparison.Ordinal);
        Assert.Equal(_schema, Assert.Single((await DumpFile.ReadAsync(whole, whole, Cancellation)).Schemas).Name);
        Assert.Empty(await _server.RowsAsync($"SHOW DATABASES LIKE '{_back}'", cancellationToken: Cancellation));
    }

    [Fact]
    public async Task A_dump_restore_stopped_in_each_of_its_steps_is_resumed_to_completion()
    {
        // why: such a dump does not drop an event before creating it
        var source = await StoppedAsync("--skip-add-drop-table");
        foreach (var step in new[] { MySqlSteps.Verify, MySqlSteps.Activate })
        {
            await _fixture.StopAsync(
                step,
                RunEventKind.Started,
                stop => _fixture.Restore.ResumeAsync(_fixture.LastRun, source, stop),
                Cancellation
            );
        }

        // the state after the process is killed right after creating the event
        await _server.ExecuteAsync("CREATE EVENT later ON SCHEDULE EVERY 1 DAY DO DO 0", _back, Cancellation);

        var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

        Assert.Equal((28_010L, 1), (report.MySql!.Rows, report.MySql!.Events));
        await Samples.AssertEqualAsync(_server, _schema, _back, Cancellation);
    }

    [Fact]
    public async Task A_stopped_dump_load_refuses_a_second_run_and_its_resume_waits_for_locked_tables()
    {
        var source = await StoppedAsync("");

        var typedAgain = await Assert.ThrowsAsync<LeaseHeldException>(() =>
            _fixture.RunAsync(Inventory, source, Cancellation)
        );
        Assert.Contains($"dr-restore resume {_fixture.LastRun}", typedAgain.Hint, StringComparison.Ordinal);

        // The state after a machine loses power: a dump locks each table that it fills.
        await using var dead = await _server.OpenAsync(_back, cancellationToken: Cancellation);
        const string locking = "CREATE TABLE half_full (id INT); LOCK TABLES half_full WRITE";
        await new MySqlCommand(locking, dead).ExecuteNonQueryAsync(Cancellation);
        var given = 0;
        _fixture.OnEvent = happened =>
        {
            if (
                happened.Text.StartsWith("waiting for another connection's transaction: ", StringComparison.Ordinal)
                && Interlocked.Exchange(ref given, 1) == 0
            )
            {
                dead.Close();
            }
        };
        await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

        Assert.Equal(1, given);
        await Samples.AssertEqualAsync(_server, _schema, _back, Cancellation);
    }

    [Fact]
    public async Task A_dump_of_all_databases_restores_all_but_the_system_schemas()
    {
        await _server.ExecuteAsync($"CREATE DATABASE IF NOT EXISTS {_schema}_empty", cancellationToken: Cancellation);
        var source = PlainFile.Recognise(await DumpAsync($"{Everything} --databases mysql {_schema}_empty"));
        // why: restoring the user table would remove an account that is not in the dump
        await _server.CreateUserAsync($"later_{_schema}", [], Cancellation);

        var report = await _fixture.RunAsync(Inventory, source, Cancellation);

        await Samples.AssertEqualAsync(_server, _schema, _back, Cancellation);
        Assert.Equal([_back], report.MySql!.Schemas);
        var accounts = $"SELECT COUNT(*) FROM mysql.global_priv WHERE User = 'later_{_schema}'";
        Assert.Equal("1", await _server.ScalarAsync(accounts, cancellationToken: Cancellation));
        Assert.Equal(
            ["mysql", $"{_schema}_empty"],
            report.Findings.Where(finding => finding.Code == "mysql.schema-left-out").Select(finding => finding.Subject)
        );
    }

    [Fact]
    public async Task A_dump_of_the_system_schemas_is_refused()
    {
        var file = _fixture.File("all.sql");
        await File.WriteAllTextAsync(file, "USE `mysql`;\nCREATE TABLE `user` (id INT);\n", Cancellation);

        var error = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server), PlainFile.Recognise(file), Cancellation)
        );

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains("the server's own", error.Message, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>For a test that changes what is dumped.</summary>
    private async Task FillOwnAsync()
    {
        _schema = await _server.CreateSchemaAsync("CHARACTER SET latin1", Cancellation);
        await Samples.FillAsync(_server, _schema, Cancellation);
    }

    private Task<string> DumpAsync(string options) => _fixture.DumpAsync(_server, $"{options} {_schema}", Cancellation);

    /// <summary>A dump, and a run that was stopped in the middle of it.</summary>
    private async Task<RestoreSource> StoppedAsync(string options)
    {
        var source = PlainFile.Recognise(await DumpAsync($"{Everything} {options}"));
        await _fixture.StopAsync(
            MySqlSteps.Load,
            RunEventKind.Progressed,
            stop => _fixture.RunAsync(Inventory, source, stop),
            Cancellation
        );
        return source;
    }
}
