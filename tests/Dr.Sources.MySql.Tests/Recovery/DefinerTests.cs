using Dr.Errors;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Code with a missing definer, restored by an account that has only the privileges in docs/reference/inventory.md.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class DefinerTests : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_missing_definer_is_refused_if_detectable_and_otherwise_a_resume_succeeds_after_the_grant()
    {
        await using var server = await MySqlServer.StartAsync(MySqlVersion.V84, cancellationToken: Cancellation);
        var (schema, back) = (await server.CreateSchemaAsync("", Cancellation), server.UnusedSchema());
        await server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); CREATE DEFINER = `ghost`@`nowhere` PROCEDURE haunted() SELECT 1",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);
        string[] rights =
        [
            $"ALL ON {back}.*",
            "SET_ANY_DEFINER, SHOW_ROUTINE ON *.*",
            "SELECT (User, Host) ON mysql.user",
        ];
        var account = await server.CreateUserAsync("restorer", rights, Cancellation);
        var inventory = _fixture.Inventory(server, $"schemas: {{{schema}: {back}}}", account);

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(inventory, source, Cancellation));
        var made = await server.RowsAsync($"SHOW DATABASES LIKE '{back}'", null, Cancellation);
        await server.ExecuteAsync("REVOKE SELECT (User, Host) ON mysql.user FROM restorer", null, Cancellation);
        var stopped = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(inventory, source, Cancellation));
        await server.ExecuteAsync("GRANT ALLOW_NONEXISTENT_DEFINER ON *.* TO restorer", null, Cancellation);
        var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, source, Cancellation);

        Assert.Contains("ALLOW_NONEXISTENT_DEFINER", refused.Hint, StringComparison.Ordinal);
        Assert.Empty(made);
        Assert.Contains(MySqlSteps.Code, stopped.Message, StringComparison.Ordinal);
        Assert.Contains("ALLOW_NONEXISTENT_DEFINER", stopped.Message, StringComparison.Ordinal);
        Assert.Equal((1, 1), (report.MySql!.Equal, report.MySql!.Routines));
        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.definers-hidden");
        Assert.Contains("ghost@nowhere", reported.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _fixture.Dispose();
}
