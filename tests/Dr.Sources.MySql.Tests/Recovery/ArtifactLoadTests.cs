using System.Globalization;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Schemas;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>One artifact of rows, loaded into a schema that a run has claimed.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class ArtifactLoadTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private MySqlSession _session = null!;
    private PlannedLoad _load = null!;
    private PointScripts _scripts = null!;
    private StepContext _context = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        var (schema, back) = (await _server.CreateSchemaAsync("", Cancellation), _server.UnusedSchema());
        const string rows =
            "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT = 1000; INSERT INTO t SELECT seq FROM seq_1_to_100";
        await _server.ExecuteAsync(rows, schema, Cancellation);
        var source = await _fixture.CaptureAsync(_server, 1 << 20, schema);
        var plan = await _fixture.Restore.PlanAsync(
            _fixture.Inventory(_server, $"schemas: {{{schema}: {back}}}"),
            source,
            [],
            Cancellation
        );
        await _fixture.StopAsync(
            MySqlSteps.Load,
            RunEventKind.Started,
            stop => _fixture.Restore.RunAsync(plan, source, stop),
            Cancellation
        );
        _scripts = new PointScripts((RestoreSource.FromPoint)source);
        var facts = await _scripts.SchemaAsync(schema, Cancellation);
        var journal = new RestoreJournal(plan.RequiredMySql.Schemas[0], _fixture.LastRun);
        _load = new PlannedLoad(plan.RequiredMySql.Schemas[0], facts.Data[0], journal, new HashSet<string>(), false);
        _session = await new TargetServer(plan.Inventory.RequiredMySql).OpenAsync(back, Cancellation);
        var step = plan.Steps.First(step => step.Id == MySqlSteps.Load);
        _context = new StepContext(plan, step, "", 1, new Dictionary<string, StepOutcome>(), _fixture);
    }

    // This happens when the response to a commit is lost and the artifact is retried.
    [Fact]
    public async Task An_artifact_that_was_already_committed_is_not_loaded_again()
    {
        await LoadAsync(_load);

        await LoadAsync(_load);

        Assert.Equal("100", await CountAsync());
    }

    [Fact]
    public async Task An_artifact_whose_rows_differ_from_the_captured_ones_loads_no_rows()
    {
        var part = _load.Facts.Parts[0];
        var content = part.Content with { Rows = 101 };
        var lying = _load with { Facts = _load.Facts with { Parts = [part with { Content = content }] } };

        var error = await Assert.ThrowsAsync<IntegrityException>(() => LoadAsync(lying));
        await _session.DisposeAsync();

        Assert.Contains("loaded 100 rows, but 101", error.Message, StringComparison.Ordinal);
        Assert.Equal("0", await CountAsync());
    }

    // The state of such a table after the server loses power.
    [Fact]
    public async Task An_unrepairable_non_transactional_table_is_recreated_and_keeps_its_auto_increment_value()
    {
        var schema = _load.Schema.Target;
        var restarted = $"UPDATE {JournalTable.Name} SET loaded_at = '2001-01-01' WHERE what = '{JournalTable.Claim}'";
        await _server.ExecuteAsync($"ALTER TABLE t ENGINE = MyISAM; FLUSH TABLES t; {restarted}", schema, Cancellation);
        var wreck = $"-e 'DO 0' $(dd if=/dev/zero of='{_server.Folder}/data/{schema}/t.MYI' bs=1K count=1)";
        (await _server.ClientAsync(wreck, Cancellation)).Succeeded();

        await LoadAsync(_load with { PlainTables = new HashSet<string> { "t" } });

        Assert.Equal("100", await CountAsync());
        var next =
            $"SELECT AUTO_INCREMENT FROM information_schema.TABLES WHERE TABLE_SCHEMA = '{schema}' AND TABLE_NAME = 't'";
        Assert.Equal("1000", await _server.ScalarAsync(next, cancellationToken: Cancellation));
        var repaired = $"SELECT COUNT(*) FROM {JournalTable.Name} WHERE what LIKE 'repair %'";
        Assert.Equal("0", await _server.ScalarAsync(repaired, schema, Cancellation));
    }

    // A crashed machine does not close its connections, so a run resumed elsewhere waits for its locks. A running machine may wait five
    // minutes for its store.
    [Fact]
    public async Task The_server_drops_a_connection_that_is_idle_for_minutes_in_the_middle_of_an_artifact()
    {
        await LoadAsync(_load);

        var limit = await _session.ValueAsync("SELECT @@SESSION.wait_timeout", "ask for its limit", Cancellation);
        Assert.InRange(int.Parse(limit!, CultureInfo.InvariantCulture), 330, 600);
    }

    public async ValueTask DisposeAsync()
    {
        await _session.DisposeAsync();
        _fixture.Dispose();
    }

    private Task LoadAsync(PlannedLoad load) =>
        new ArtifactLoad(load, _scripts, new LoadProgress(_context, 1)).RunAsync(_session, Cancellation);

    private Task<string?> CountAsync() =>
        _server.ScalarAsync("SELECT COUNT(*) FROM t", _load.Schema.Target, Cancellation);
}
