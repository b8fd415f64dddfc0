using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>The target Galera node dies while rows are loaded, and then rejoins.</summary>
[Collection(nameof(GaleraCollection))]
[Slow]
public sealed class RestartedNodeTests(SharedGalera shared) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_restore_waits_for_the_node_to_rejoin_and_every_node_has_every_row_once()
    {
        var galera = await shared.GetAsync();
        var (target, other) = (galera.Nodes[0], galera.Nodes[2]);
        var (schema, back) = (await target.CreateSchemaAsync("", Cancellation), target.UnusedSchema());
        const string rows =
            "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(1000)); "
            + "INSERT INTO t SELECT seq, REPEAT(MD5(seq), 28) FROM seq_1_to_10000; ANALYZE TABLE t";
        await target.ExecuteAsync(rows, schema, Cancellation);
        await GaleraCluster.AwaitSyncedAsync(other, cancellationToken: Cancellation);
        var source = await _fixture.CaptureAsync(other, 1 << 20, schema);
        var (killed, starting) = (0, Task.CompletedTask);
        _fixture.OnEvent = reported =>
        {
            if (
                reported is { Step: MySqlSteps.Load, Kind: RunEventKind.Progressed }
                && Interlocked.Exchange(ref killed, 1) == 0
            )
            {
                target.KillAsync(Cancellation).GetAwaiter().GetResult();
                starting = target.StartAgainAsync(Cancellation);
            }
        };

        var report = await _fixture.RunAsync(target, schema, back, source, Cancellation);

        await starting;
        await galera.AwaitAllSyncedAsync(Cancellation);
        Assert.Equal((1, 1, 1), (killed, report.MySql!.Tables, report.MySql!.Equal));
        Assert.Equal(await DumpFixture.DigestsAsync(other, schema), await DumpFixture.DigestsAsync(other, back));
    }

    public void Dispose() => _fixture.Dispose();
}
