using Dr.Application.InputFiles;
using Dr.Errors;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A restore from a plain dump destroys no data that it was not asked to replace, and none for a file that does not load.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class DumpSafetyTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private const string Replace = "overwrite: replace";
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _live = "";
    private string _copy = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Rename => $"schemas: {{{_live}: {_copy}}}";

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        (_live, _copy) = (await _server.CreateSchemaAsync("", Cancellation), _server.UnusedSchema());
        await _server.ExecuteAsync(
            $"""
            CREATE TABLE account (id INT PRIMARY KEY, name VARCHAR(20));
            CREATE TABLE log (id INT);
            CREATE TABLE volume (id INT PRIMARY KEY) COMMENT 'last';
            INSERT INTO account VALUES (1, 'dumped');
            CREATE VIEW names AS SELECT name FROM account;
            CREATE TRIGGER logs AFTER INSERT ON account FOR EACH ROW INSERT INTO {_live}.log VALUES (NEW.id);
            CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM {_live}.log
            """,
            _live,
            Cancellation
        );
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("--compact --databases --add-drop-database")]
    [InlineData("--databases --replace --skip-add-locks")]
    public async Task A_renamed_restore_and_its_code_leave_the_original_schema_alone(string options)
    {
        var dump = (await DumpAsync(options)).Replace("INTO `account`", $"INTO `{_live}`.`account`");

        await RunAsync(dump, Rename);
        await _server.ExecuteAsync("INSERT INTO account VALUES (2, 'new')", _copy, Cancellation);

        Assert.Equal(("live", "dumped,new"), (await NamesAsync(_live), await NamesAsync(_copy)));
        Assert.Equal(
            "0 1",
            await AskAsync(
                $"SELECT CONCAT((SELECT COUNT(*) FROM {_live}.log), ' ', (SELECT COUNT(*) FROM {_copy}.log))"
            )
        );
        Assert.Equal(
            $"DELETE FROM `{_copy}`.log",
            await AskAsync($"SELECT EVENT_DEFINITION FROM information_schema.EVENTS WHERE EVENT_SCHEMA = '{_copy}'")
        );
    }

    [Fact]
    public async Task A_statement_for_another_schema_is_refused_before_anything_is_created()
    {
        var dump = (await DumpAsync("--databases")).Replace("UNLOCK TABLES;", "UNLOCK TABLES;\nDELETE FROM other.t;");

        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(dump, Rename));

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains(
            $"line {Array.IndexOf(dump.Split('\n'), "DELETE FROM other.t;") + 1}:",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Null(await AskAsync($"SHOW DATABASES LIKE '{_copy}'"));
    }

    [Theory]
    [InlineData("COMMENT='last'", "COLLATE=no_such_collation", 1273)]
    [InlineData("EVERY 1 DAY", "EVERY 1 FORTNIGHT", 1064)]
    public async Task A_dump_that_the_server_rejects_replaces_nothing(string good, string bad, int number)
    {
        var dump = (await DumpAsync("")).Replace(good, bad);

        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(dump, Replace));

        Assert.Contains($"(error {number},", error.Message, StringComparison.Ordinal);
        Assert.Equal("live", await NamesAsync(_live));
        Assert.Null(await AskAsync($"SHOW DATABASES LIKE '{_live}_dr%'"));
    }

    [Fact]
    public async Task A_replacement_that_is_stopped_in_its_trial_keeps_the_data_and_is_resumed()
    {
        // why padded: progress is reported for large files only
        var padding = string.Concat(Enumerable.Repeat("-- padding\n", 1 << 19));
        var source = PlainFile.Recognise(
            await WriteAsync((await DumpAsync("")).Replace("UNLOCK TABLES;\n", $"UNLOCK TABLES;\n{padding}"))
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        _fixture.OnEvent = happened =>
        {
            if (happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Progressed, Done: not null })
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server, Replace), source, stop.Token)
        );
        Assert.Equal("live", await NamesAsync(_live));
        _fixture.OnEvent = _ => { };

        var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

        Assert.Equal((null, "dumped", 1), (report.Outcome, await NamesAsync(_live), report.MySql!.Events));
        Assert.Null(await AskAsync($"SHOW DATABASES LIKE '{_live}_dr%'"));
    }

    [Fact]
    public async Task An_account_that_cannot_create_the_trial_schema_replaces_nothing()
    {
        var account = await _server.CreateUserAsync($"own_{_live}", [$"ALL PRIVILEGES ON {_live}.*"], Cancellation);
        var source = PlainFile.Recognise(await WriteAsync(await DumpAsync("")));

        var error = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server, Replace, account), source, Cancellation)
        );

        Assert.Contains($"`{_live}_dr_trial`.*", error.Hint, StringComparison.Ordinal);
        Assert.Equal("live", await NamesAsync(_live));
    }

    [Theory]
    [InlineData("--databases", true)]
    [InlineData("--databases", false)]
    [InlineData("--databases --skip-comments", true)]
    public async Task A_truncated_dump_is_found_among_complete_ones_in_one_file(string options, bool isFirst)
    {
        var whole = await DumpAsync(options);
        var part = whole[..whole.IndexOf("DROP TABLE IF EXISTS `log`", StringComparison.Ordinal)];

        await Assert.ThrowsAsync<IntegrityException>(() => RunAsync(isFirst ? part + whole : whole + part, Rename));
        Assert.Null((await RunAsync(whole + whole, Rename)).Outcome);
    }

    [Fact]
    public async Task A_dump_without_an_end_marker_is_never_verified_and_replaces_no_larger_schema()
    {
        var whole = await DumpAsync("--compact --databases");
        var part = whole[..whole.IndexOf("CREATE TABLE `volume`", StringComparison.Ordinal)];

        await Assert.ThrowsAsync<DrException>(() => RunAsync(part, Replace));
        Assert.Equal("live", await NamesAsync(_live));
        var report = await RunAsync(whole, Replace);

        Assert.Equal((ErrorCode.Degraded, "dumped"), (report.Outcome, await NamesAsync(_live)));
        Assert.Contains(report.Findings, finding => finding.Code == "mysql.dump-may-be-truncated");
    }

    [Fact]
    public async Task A_dump_of_rows_alone_is_a_usage_error()
    {
        var dump = await DumpAsync("--no-create-info --skip-triggers");

        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(dump, Replace));

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains("--no-create-info", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Dumps the live schema, and then changes it.</summary>
    private async Task<string> DumpAsync(string options)
    {
        var file = await _fixture.DumpAsync(_server, $"--events {options} {_live}", Cancellation);
        await _server.ExecuteAsync("UPDATE account SET name = 'live'", _live, Cancellation);
        return await File.ReadAllTextAsync(file, Cancellation);
    }

    private async Task<string> WriteAsync(string dump)
    {
        await File.WriteAllTextAsync(_fixture.File("edited.sql"), dump, Cancellation);
        return _fixture.File("edited.sql");
    }

    private async Task<RestoreReport> RunAsync(string dump, string setting) =>
        await _fixture.RunAsync(
            _fixture.Inventory(_server, setting),
            PlainFile.Recognise(await WriteAsync(dump)),
            Cancellation
        );

    private Task<string?> NamesAsync(string schema) =>
        AskAsync($"SELECT GROUP_CONCAT(name ORDER BY id) FROM {schema}.account");

    private Task<string?> AskAsync(string sql) => _server.ScalarAsync(sql, cancellationToken: Cancellation);
}
