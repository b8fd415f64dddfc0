using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>What a Rancher server needs in a restored database: the address for its hosts, and the schema's change log.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class RancherDatabaseTests(SharedMariaDb mariaDb, SharedMySql mySql) : IAsyncLifetime
{
    private const string Moved = "hostRegistrationUrl: http://rancher-drill:8080";
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _schema = null!;
    private RestoreSource _source = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Target => $"{_schema}_back";

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        _schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _server.ExecuteAsync(
            """
            CREATE TABLE setting (id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY, name VARCHAR(255) NOT NULL, value MEDIUMTEXT NOT NULL);
            CREATE TABLE agent (id BIGINT NOT NULL PRIMARY KEY);
            CREATE TABLE host (id BIGINT NOT NULL PRIMARY KEY);
            CREATE TABLE DATABASECHANGELOG (ID VARCHAR(255), AUTHOR VARCHAR(255), FILENAME VARCHAR(255), ORDEREXECUTED INT);
            INSERT INTO DATABASECHANGELOG VALUES ('dump1', 'r', 'db/core-001.xml', 1);
            INSERT INTO setting (name, value) VALUES ('api.host', 'http://rancher:8080'), ('other', 'kept');
            """,
            _schema,
            Cancellation
        );
        _source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);
    }

    [Fact]
    public async Task The_captured_address_is_kept_unless_the_inventory_sets_another()
    {
        await RunAsync("");

        Assert.Equal("http://rancher:8080", await AddressAsync());
    }

    [Fact]
    public async Task The_inventory_address_replaces_the_captured_one_after_verification()
    {
        var report = await RunAsync(Moved);

        Assert.Equal("http://rancher-drill:8080", await AddressAsync());
        Assert.Equal("2", await _server.ScalarAsync("SELECT COUNT(*) FROM setting", Target, Cancellation));
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
    }

    [Fact]
    public async Task An_address_that_was_never_set_is_reported()
    {
        await _server.ExecuteAsync("DELETE FROM setting WHERE name = 'api.host'", _schema, Cancellation);
        _source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);

        var report = await RunAsync("");

        Assert.Contains(report.Findings, finding => finding.Code == "mysql.rancher-host-url");
        Assert.Equal("", await AddressAsync());
    }

    [Theory]
    [InlineData("DELETE FROM DATABASECHANGELOG", "restore from a point or a dump")]
    // as written by a server that lowercases all names
    [InlineData("RENAME TABLE DATABASECHANGELOG TO databasechangelog", "RENAME TABLE")]
    public async Task A_change_log_that_Rancher_would_not_find_is_reported_with_a_fix(string change, string hint)
    {
        await _server.ExecuteAsync(change, _schema, Cancellation);
        _source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);

        var report = await RunAsync("");

        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.rancher-schema");
        Assert.Equal((Severity.Critical, $"{Target}.DATABASECHANGELOG"), (reported.Severity, reported.Subject));
        Assert.StartsWith(hint, reported.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rehearsal_is_refused_without_its_own_address_or_into_the_real_database()
    {
        _fixture.IsRehearsal = true;

        var refused = await Assert.ThrowsAsync<DrException>(() => RunAsync(""));
        var itself = await Assert.ThrowsAsync<DrException>(() => RunAsync(Moved));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        Assert.Contains("mysql.hostRegistrationUrl", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("--accept rehearsal.target-is-source", itself.Hint, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_rehearsal_on_another_server_sets_its_own_host_address_and_leaves_the_real_database_untouched()
    {
        _fixture.IsRehearsal = true;
        var other = await mySql.GetAsync();

        var report = await RunAsync(Moved, other);

        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        Assert.Equal("http://rancher-drill:8080", await AddressAsync(other, Target));
        Assert.Equal("http://rancher:8080", await AddressAsync(_server, _schema));
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<RestoreReport> RunAsync(string line, SqlServer? target = null) =>
        _fixture.RunAsync(
            _fixture.Inventory(target ?? _server, $"schemas: {{{_schema}: {Target}}}\n{line}"),
            _source,
            Cancellation
        );

    private Task<string> AddressAsync() => AddressAsync(_server, Target);

    private static async Task<string> AddressAsync(SqlServer server, string schema) =>
        await server.ScalarAsync("SELECT value FROM setting WHERE name = 'api.host'", schema, Cancellation) ?? "";
}
