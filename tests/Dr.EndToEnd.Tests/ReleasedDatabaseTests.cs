using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The k3s datastore and the databases on volumes that a release wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedDatabaseTests : IAsyncDisposable
{
    private readonly ReleasedStage _released = new(Release.Fourth);

    public ValueTask DisposeAsync() => _released.DisposeAsync();

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public Task Every_value_that_the_release_printed_is_still_printed(params string[] command) =>
        _released.AssertStillPrintedAsync(command);

    [Fact]
    public async Task The_point_is_verified_and_fetched_and_its_files_are_read()
    {
        await _released.RestoreAsync("verify", "latest", "--depth", "opened");
        await _released.AssertSameFetchAsync();
        var label = await _released.RestoreAsync("get", "latest", "volumes:bank/data-postgres-0/pgdata/backup_label");

        Assert.StartsWith("START WAL LOCATION", label.Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_proof_compares_every_source_and_database_that_the_release_compared()
    {
        _released.Stage.Environment["PATH"] += $":{StockTools.ProofPath}";

        var proof = (await _released.ServiceAsync("prove", "lab", "--json")).Json;

        Assert.Contains("bank/data-postgres-0:/pgdata", Compared(proof));
        Assert.Empty(Compared(_released.Printed("prove")).Except(Compared(proof)));
    }

    private static IEnumerable<string> Compared(JsonNode proof) =>
        from row in proof["rows"]!.AsArray()
        where $"{row["state"]}" == "compared"
        select $"{row["source"]}";
}
