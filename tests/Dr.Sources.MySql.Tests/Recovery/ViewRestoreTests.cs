using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Views that read from another schema.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class ViewRestoreTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _one = "";
    private string _other = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        (_one, _other) = (await NewAsync(), await NewAsync());
        // why: whichever schema is created first refers to the other
        await _server.ExecuteAsync(
            $"CREATE VIEW {_one}.plain AS SELECT id FROM {_one}.t; CREATE VIEW {_other}.plain AS SELECT id FROM {_other}.t;"
                + $"CREATE VIEW {_one}.far AS SELECT id FROM {_other}.plain; CREATE VIEW {_other}.far AS SELECT id FROM {_one}.plain;"
                + $"CREATE VIEW {_one}.further AS SELECT id FROM far",
            _one,
            Cancellation
        );
    }

    [Fact]
    public async Task Cross_schema_views_are_created_whichever_schema_is_restored_first()
    {
        var source = await _fixture.CaptureAsync(_server, 1 << 20, _one, _other);
        await _server.ExecuteAsync($"DROP DATABASE {_one}; DROP DATABASE {_other}", cancellationToken: Cancellation);

        var report = await _fixture.RunAsync(_fixture.Inventory(_server), source, Cancellation);

        Assert.Equal((5, false), (report.MySql!.Views, report.Degraded));
    }

    [Fact]
    public async Task Views_on_a_schema_that_is_not_restored_are_reported_and_everything_else_is_restored()
    {
        var source = await _fixture.CaptureAsync(_server, 1 << 20, _one);
        await _server.ExecuteAsync($"DROP DATABASE {_one}; DROP DATABASE {_other}", cancellationToken: Cancellation);

        var report = await _fixture.RunAsync(_fixture.Inventory(_server), source, Cancellation);

        Assert.Equal((1, false), (report.MySql!.Views, report.Damaged));
        Assert.Equal(
            [$"mysql.view-broken {_one}.far", $"mysql.view-broken {_one}.further"],
            report
                .Findings.Where(finding => finding.Severity > Severity.Notice)
                .Select(finding => $"{finding.Code} {finding.Subject}")
        );
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<string> NewAsync()
    {
        var schema = await _server.CreateSchemaAsync("", Cancellation);
        await _server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY)", schema, Cancellation);
        return schema;
    }
}
