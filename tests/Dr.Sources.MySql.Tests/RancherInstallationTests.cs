using Dr.Sources.MySql.Capture;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>A captured database is identified only by Rancher's installation ID.</summary>
[Collection(nameof(DumpCollection))]
public sealed class RancherInstallationTests(SharedMariaDb mariaDb) : IDisposable
{
    private const string Id = "5b0f8a52-6f0e-4c1b-8d53-0a1f6f1f2c77";
    private const string OfRancher = "name VARCHAR(99) PRIMARY KEY, value MEDIUMTEXT";
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(OfRancher, $"'install.uuid', '{Id}'", Id)]
    [InlineData(OfRancher, "'install.uuid', 'a text of somebody'", null)]
    [InlineData(OfRancher, $"'other', '{Id}'", null)]
    [InlineData("id INT PRIMARY KEY, other INT", "1, 2", null)]
    public async Task Dump_and_check_read_the_installation_ID_and_tolerate_unrelated_setting_tables(
        string columns,
        string row,
        string? expected
    )
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        var table = $"CREATE TABLE setting ({columns}); INSERT INTO setting VALUES ({row})";
        await server.ExecuteAsync(table, schema, Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var dump = await _fixture.DumpAsync(server, options);
        var inspection = await ServerCheck.RunAsync(DumpFixture.Connection(server), options, _ => null, Cancellation);

        Assert.Equal(expected, MySqlOptions.Identity.Of(dump.Report.Facts));
        Assert.Equal(expected, inspection.Survey.Rancher?.Id);
    }

    [Theory]
    [InlineData("https://rancher.example.org", "rancher.example.org:443")]
    [InlineData("10.0.0.5:8080", "10.0.0.5:8080")]
    [InlineData("http://admin:its-password@[fd00::5]:8080/v1?token=a", "fd00::5:8080")]
    [InlineData("a text of somebody", null)]
    [InlineData("", null)]
    public async Task A_dump_records_the_Rancher_address_for_agents_and_no_other_part_of_that_setting(
        string url,
        string? expected
    )
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        var table = $"CREATE TABLE setting ({OfRancher}); INSERT INTO setting VALUES ('api.host', '{url}')";
        await server.ExecuteAsync(table, schema, Cancellation);

        var dump = await _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema] });

        Assert.Equal(expected, (string?)dump.Report.Facts["rancherEndpoint"]);
    }

    public void Dispose() => _fixture.Dispose();
}
