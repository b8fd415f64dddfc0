using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>The MySQL counterpart of <see cref="InterruptedLoadTests"/>: MySQL closes a connection differently from MariaDB.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class KilledConnectionsTests(SharedMariaDb mariaDb, SharedMySql mySql, SharedSamples samples)
    : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Connections_that_MySQL_kills_during_a_load_cause_no_data_loss()
    {
        var target = await mySql.GetAsync();
        var (schema, source) = await samples.GetAsync(await mariaDb.GetAsync(), chunk: 64 << 10);
        var back = target.UnusedSchema();
        var account = await target.CreateUserAsync($"restorer_{back}", ["ALL PRIVILEGES ON *.*"], Cancellation);
        var killed = 0;
        _fixture.OnEvent = reported =>
        {
            if (
                reported is { Step: MySqlSteps.Load, Kind: RunEventKind.Progressed }
                && Interlocked.Exchange(ref killed, 1) == 0
            )
            {
                killed = target.KillConnectionsAsync(account.User, Cancellation).GetAwaiter().GetResult();
            }
        };

        var inventory = _fixture.Inventory(target, $"schemas: {{{schema}: {back}}}\nconnections: 2", account);
        var report = await _fixture.RunAsync(inventory, source, Cancellation);

        Assert.True(killed > 0);
        Assert.False(report.Damaged, string.Join("\n", report.Findings));
        Assert.Equal((report.MySql!.Tables, 0L), (report.MySql!.Equal, report.MySql!.Orphans));
    }

    public void Dispose() => _fixture.Dispose();
}
