using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Cases that a restore refuses before it changes anything.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class DatabaseRefusalTests(SharedMariaDb mariaDb, SharedSamples samples) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _schema = "";
    private string _back = "";
    private RestoreSource _source = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Renamed => $"schemas: {{{_schema}: {_back}}}";

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        (_schema, _source) = await samples.GetAsync(_server);
        _back = _server.UnusedSchema();
    }

    [Fact]
    public async Task A_non_empty_schema_is_refused_and_left_unchanged()
    {
        await _server.ExecuteAsync($"CREATE DATABASE {_back}", cancellationToken: Cancellation);
        await _server.ExecuteAsync("CREATE TABLE mine (id INT); INSERT INTO mine VALUES (42)", _back, Cancellation);
        var inventory = _fixture.Inventory(_server, Renamed);

        var preflight = await _fixture.Restore.PreflightAsync(inventory, _source, [], Cancellation);
        var error = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(inventory, _source, Cancellation));

        Assert.Contains(
            preflight.Findings,
            finding => finding is { Code: "mysql.schema-in-use", Severity: Severity.Critical }
        );
        Assert.Contains(_back, error.Message, StringComparison.Ordinal);
        Assert.Contains("overwrite: replace", error.Hint, StringComparison.Ordinal);
        Assert.Equal("42", await _server.ScalarAsync("SELECT id FROM mine", _back, Cancellation));
    }

    [Fact]
    public async Task With_overwrite_replace_the_schema_is_dropped_with_all_its_contents()
    {
        await _server.ExecuteAsync($"CREATE DATABASE {_back}", cancellationToken: Cancellation);
        await Samples.FillAsync(_server, _back, Cancellation);
        await _server.ExecuteAsync("CREATE TABLE mine (id INT)", _back, Cancellation);
        var inventory = _fixture.Inventory(_server, $"{Renamed}\noverwrite: replace");

        var preflight = await _fixture.Restore.PreflightAsync(inventory, _source, [], Cancellation);
        var report = await _fixture.RunAsync(inventory, _source, Cancellation);

        Assert.Contains(preflight.Findings, finding => finding.Code == "mysql.schema-replaced");
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        Assert.Equal(
            "0",
            await _server.ScalarAsync(
                $"SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = '{_back}' AND TABLE_NAME IN ('mine', 'dr_restore_journal')",
                cancellationToken: Cancellation
            )
        );
    }

    [Fact]
    public async Task An_account_with_too_few_privileges_is_refused_and_the_missing_ones_are_listed()
    {
        var account = await _server.CreateUserAsync(
            $"weak_{_back}",
            [$"SELECT, INSERT, CREATE ON `{_back}`.*"],
            Cancellation
        );
        var inventory = _fixture.Inventory(_server, Renamed, account);

        var report = await _fixture.Restore.PreflightAsync(inventory, _source, [], Cancellation);

        var rights = Assert.Single(report.Findings, finding => finding.Code == "mysql.privileges");
        Assert.Equal(Severity.Critical, rights.Severity);
        Assert.Contains("CREATE ROUTINE", rights.Message, StringComparison.Ordinal);
        // why: it is needed to clear Liquibase's lock as the last step
        Assert.Contains("UPDATE", rights.Message, StringComparison.Ordinal);
        Assert.Contains(report.Findings, finding => finding.Code == "mysql.definer-right");
    }

    [Fact]
    public async Task A_server_that_misses_Rancher_requirements_is_reported_with_the_values()
    {
        var options = new SqlServerOptions
        {
            Variables = new Dictionary<string, string> { ["max_connections"] = "100", ["read_only"] = "1" },
        };
        await using var server = await MariaDbServer.StartAsync(options, Cancellation);

        var report = await _fixture.Restore.PreflightAsync(
            _fixture.Inventory(server, "rancherNodes: 5"),
            null,
            [],
            Cancellation
        );

        Assert.True(report.Refused);
        Assert.Equal(100, report.MySql!.MaxConnections);
        var connections = Assert.Single(report.Findings, finding => finding.Code == "mysql.max-connections");
        Assert.Contains("100", connections.Message, StringComparison.Ordinal);
        Assert.Contains("250", connections.Hint, StringComparison.Ordinal);
        Assert.Contains(
            report.Findings,
            finding => finding is { Code: "mysql.read-only", Severity: Severity.Critical }
        );
    }

    [Theory]
    [InlineData(-1L, false, "Critical")]
    [InlineData(-1L, true, "Warning")]
    [InlineData(0L, false, "Warning")]
    [InlineData(1L, false, null)]
    public async Task Free_space_below_the_script_size_is_refused_unless_replacing_and_below_twice_that_is_reported(
        long scripts,
        bool isReplaced,
        string? severity
    )
    {
        var inventory = _fixture.Inventory(_server, $"{Renamed}\noverwrite: replace");
        var facts = (await _fixture.Restore.PlanAsync(inventory, _source, [], Cancellation)).RequiredMySql.Source;
        var server = await new TargetSurvey(new TargetServer(inventory.RequiredMySql)).RunAsync([], Cancellation);
        Assert.True(server.FreeBytes > 0, "the disk of a server on this machine was not looked at");
        // why: one byte below the size, one byte below twice the size, and exactly twice the size
        var free = scripts < 0 ? facts.PlainSize - 1 : (2 * facts.PlainSize) - 1 + scripts;
        var state = server with
        {
            FreeBytes = free,
            Existing = new Dictionary<string, int> { [_back] = isReplaced ? 1 : 0 },
        };

        var findings = SourceRules.Evaluate(state, inventory.RequiredMySql, facts);

        var reported = findings.SingleOrDefault(finding => finding.Code == "mysql.no-room");
        Assert.Equal(severity, reported?.Severity.ToString());
    }

    [Fact]
    public async Task A_damaged_artifact_loads_no_rows()
    {
        _schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await Samples.FillAsync(_server, _schema, Cancellation);
        // why: rows loaded into a non-transactional table stay until the next attempt removes them
        await _server.ExecuteAsync("DROP TABLE plain_old", _schema, Cancellation);
        var source = (RestoreSource.FromPoint)await _fixture.CaptureAsync(_server, 1 << 20, _schema);
        var data = (await new PointScripts(source).SchemaAsync(_schema, Cancellation)).Data[0];
        var artifact = source.Point.Manifest.Artifacts.Single(artifact => artifact.Name == data.Name);
        await _fixture.DamageAsync(source.Point, artifact, Cancellation);

        var error = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server, Renamed), source, Cancellation)
        );

        Assert.Equal(ErrorCode.Damaged, error.Code);
        foreach (var part in data.Parts)
        {
            var rows = $"SELECT COUNT(*) FROM {part.Table} WHERE {part.Where ?? "TRUE"}";
            Assert.NotEqual("0", await _server.ScalarAsync(rows, _schema, Cancellation));
            Assert.Equal("0", await _server.ScalarAsync(rows, _back, Cancellation));
        }
    }

    [Fact]
    public async Task A_schema_to_be_replaced_is_kept_if_the_point_cannot_be_read_completely()
    {
        _schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)",
            _schema,
            Cancellation
        );
        var source = (RestoreSource.FromPoint)await _fixture.CaptureAsync(_server, 1 << 20, _schema);
        var data = (await new PointScripts(source).SchemaAsync(_schema, Cancellation)).Data[0];
        var artifact = source.Point.Manifest.Artifacts.Single(artifact => artifact.Name == data.Name);
        await _fixture.DamageAsync(source.Point, artifact, Cancellation);
        await _server.ExecuteAsync($"CREATE DATABASE {_back}", cancellationToken: Cancellation);
        await _server.ExecuteAsync("CREATE TABLE mine (id INT); INSERT INTO mine VALUES (42)", _back, Cancellation);

        var error = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server, $"{Renamed}\noverwrite: replace"), source, Cancellation)
        );

        Assert.Equal(ErrorCode.Damaged, error.Code);
        Assert.Equal("42", await _server.ScalarAsync("SELECT id FROM mine", _back, Cancellation));
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }
}
