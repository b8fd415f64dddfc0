using Dr.Catalogs;
using Dr.Providers.MySql.Capture;
using Dr.Testing.Servers;

namespace Dr.Providers.Tests.MySql;

/// <summary>A captured database is known by what Rancher calls its installation, and by nothing else.</summary>
[Collection(nameof(DumpCollection))]
public sealed class RancherInstallationTests(SharedMariaDb mariaDb) : IDisposable
{
    private const string Id = "5b0f8a52-6f0e-4c1b-8d53-0a1f6f1f2c77";
    private const string OfRancher = "name VARCHAR(99) PRIMARY KEY, value MEDIUMTEXT";
    private readonly DumpLab _lab = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(OfRancher, $"'install.uuid', '{Id}'", Id)]
    [InlineData(OfRancher, "'install.uuid', 'a text of somebody'", null)]
    [InlineData(OfRancher, $"'other', '{Id}'", null)]
    [InlineData("id INT PRIMARY KEY, other INT", "1, 2", null)]
    public async Task A_dump_and_a_check_know_it_and_other_tables_of_that_name_hinder_neither(
        string columns,
        string row,
        string? expected
    )
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Stop);
        var table = $"CREATE TABLE setting ({columns}); INSERT INTO setting VALUES ({row})";
        await server.ExecuteAsync(table, schema, Stop);
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var dump = await _lab.DumpAsync(server, options);
        var look = await ServerCheck.RunAsync(DumpLab.Connection(server), options, _ => null, Stop);

        Assert.Equal(expected, SourceIdentity.MySql.Of(dump.Report.Facts));
        Assert.Equal(expected, look.Survey.InstallUuid);
    }

    public void Dispose() => _lab.Dispose();
}
