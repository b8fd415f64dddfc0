using Dr.Errors;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A schema is modified between its load and its verification. The report and the exit code show it.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class DamagedRestoreTests(SharedMariaDb mariaDb, SharedMySql mySql, SharedSamples samples) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _back = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "UPDATE plain_old SET v = 'y' WHERE id = 1", "mysql.rows-differ", "plain_old")]
    [InlineData(false, "DELETE FROM keyless LIMIT 1", "mysql.rows-differ", "keyless")]
    [InlineData(false, "DROP TABLE keyless", "mysql.table-missing", "keyless")]
    [InlineData(false, "DROP VIEW seen", "mysql.object-missing", "seen")]
    [InlineData(
        true,
        "UPDATE big SET text_ = 'y' WHERE id = 1",
        "mysql.rows-differ",
        "big",
        Traits = [Tier.Name, Tier.Slow]
    )]
    [InlineData(true, "DROP VIEW seen", "mysql.object-missing", "seen", Traits = [Tier.Name, Tier.Slow])]
    public async Task Changed_data_is_reported_as_damage_and_no_event_is_created(
        bool isMySql,
        string meddling,
        string code,
        string subject
    )
    {
        var report = await RestoreAsync(isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync(), meddling);

        Assert.Equal(ErrorCode.Damaged, report.Outcome);
        var finding = Assert.Single(report.Findings, finding => finding.IsDamage);
        Assert.Equal((code, $"{_back}.{subject}"), (finding.Code, finding.Subject));
        const string events = "SELECT COUNT(*) FROM information_schema.EVENTS WHERE EVENT_SCHEMA = DATABASE()";
        Assert.Equal("0", await _server.ScalarAsync(events, _back, Cancellation));
    }

    [Theory]
    [InlineData("ALTER TABLE keyless ENGINE = Aria", "mysql.table-differs", "keyless")]
    [InlineData("ALTER TABLE big ALTER text_ SET DEFAULT 'x'", "mysql.definition-differs", "big")]
    [InlineData("CREATE OR REPLACE VIEW seen AS SELECT id FROM big", "mysql.definition-differs", "seen")]
    [InlineData(
        "CREATE OR REPLACE DEFINER = `ghost`@`nowhere` FUNCTION twice(x INT) RETURNS INT DETERMINISTIC RETURN 2 * x",
        "mysql.definition-differs",
        "twice"
    )]
    public async Task A_changed_definition_is_reported_as_degraded(string meddling, string code, string subject)
    {
        var report = await RestoreAsync(await mariaDb.GetAsync(), meddling);

        Assert.Equal(ErrorCode.Degraded, report.Outcome);
        Assert.Contains(report.Findings, finding => finding.Code == code && finding.Subject == $"{_back}.{subject}");
    }

    [Fact]
    public async Task A_table_that_the_server_finds_corrupt_is_reported_as_damage()
    {
        const string summed =
            "CREATE TABLE summed (id INT, v CHAR(8)) ENGINE=MyISAM CHECKSUM=1 CHARACTER SET latin1; INSERT INTO summed VALUES (1, 'it is so')";
        _server = await mariaDb.GetAsync();

        var report = await RestoreAsync(
            await samples.GetAsync(_server, more: summed),
            async () =>
            {
                await _server.ExecuteAsync("FLUSH TABLES summed", _back, Cancellation);
                var file = Path.Combine(_server.Folder, "data", _back, "summed.MYD");
                var bytes = await File.ReadAllBytesAsync(file, Cancellation);
                bytes[bytes.AsSpan().IndexOf("it is so"u8)] ^= 1;
                await File.WriteAllBytesAsync(file, bytes, Cancellation);
            }
        );

        Assert.Equal(ErrorCode.Damaged, report.Outcome);
        var finding = Assert.Single(report.Findings, finding => finding.Code == "mysql.table-damaged");
        Assert.Equal((true, $"{_back}.summed"), (finding.IsDamage, finding.Subject));
        Assert.Contains("checksum", finding.Message, StringComparison.OrdinalIgnoreCase);
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<RestoreReport> RestoreAsync(SqlServer server, string meddling)
    {
        _server = server;
        return await RestoreAsync(
            await samples.GetAsync(server),
            () => _server.ExecuteAsync(meddling, _back, Cancellation)
        );
    }

    private async Task<RestoreReport> RestoreAsync(CapturedSchema schema, Func<Task> meddle)
    {
        _back = _server.UnusedSchema();
        _fixture.OnEvent = reported =>
        {
            if (reported is { Kind: RunEventKind.Ended, Step: MySqlSteps.Code })
            {
                meddle().GetAwaiter().GetResult();
            }
        };
        return await _fixture.RunAsync(_server, schema.Name, _back, schema.Source, Cancellation);
    }
}
