using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Format;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>A replica is captured instead of its source. The point records the position in the source's log, and the lag.</summary>
public abstract class ReplicaTests : IAsyncLifetime
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private protected abstract ReplicaPair Pair { get; }

    public async ValueTask InitializeAsync() => await Pair.CatchUpAsync();

    [Fact]
    public async Task The_position_is_the_source_position_that_the_replica_had_applied()
    {
        var (then, before) = (await PositionAsync(), await DumpFixture.DigestsAsync(Pair.Source, ReplicaPair.Schema));
        await Pair.HoldUpAsync();
        await Pair.Source.ExecuteAsync("UPDATE t SET v = v + 1 WHERE id = 1", ReplicaPair.Schema, Cancellation);

        var dump = await DumpAsync(TimeSpan.FromHours(1));

        Assert.Equal("replica", dump.Facts.Role);
        Assert.Equal(before, dump.Digests);
        Assert.Equal(then, dump.Facts.Position! with { BinlogFile = null, BinlogOffset = null });
        Assert.NotEqual(then, await PositionAsync());
        Assert.DoesNotContain(dump.Report.Findings, finding => finding.Code == "mysql.replication-lag");
    }

    [Fact]
    public async Task The_position_of_the_source_itself_is_the_end_of_its_binary_log()
    {
        var end = await PositionAsync();

        var dump = await _fixture.DumpAsync(Pair.Source, new MySqlCaptureOptions { Schemas = [ReplicaPair.Schema] });

        Assert.Equal("standalone", dump.Facts.Role);
        Assert.Equal(new MySqlPosition(end.Gtid, end.SourceBinlogFile, end.SourceBinlogOffset), dump.Facts.Position);
    }

    [Fact]
    public async Task A_replica_that_exceeds_the_allowed_lag_is_reported_with_the_lag_and_the_limit()
    {
        await Pair.HoldUpAsync();
        await Pair.Source.ExecuteAsync("UPDATE t SET v = v + 1 WHERE id = 1", ReplicaPair.Schema, Cancellation);
        await Waiting.UntilAsync("it lags", Waiting.WaitTimeout, async _ => await LagAsync() >= 2, Cancellation);

        var dump = await DumpAsync(TimeSpan.FromSeconds(1));
        var options = new MySqlCaptureOptions { Schemas = [ReplicaPair.Schema], MaximumLag = TimeSpan.FromSeconds(1) };
        var inspection = await ServerCheck.RunAsync(
            DumpFixture.Connection(Pair.Replica),
            options,
            _ => null,
            Cancellation
        );

        Assert.Contains(inspection.Findings, finding => finding.Code == "mysql.replication-lag");
        var reported = Assert.Single(dump.Report.Findings, finding => finding.Code == "mysql.replication-lag");
        Assert.Contains("1 s are allowed", reported.Message, StringComparison.Ordinal);
        Assert.Equal(Pair.Replica.Address, reported.Subject.Split(':')[0]);
    }

    [Fact]
    public async Task An_event_captured_from_a_replica_is_enabled_in_the_dump_and_its_unknown_state_is_reported()
    {
        // why: without a start time the event runs at once
        const string made =
            "CREATE EVENT yearly ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO DELETE /* it's time */ FROM t";
        await Pair.Source.ExecuteAsync(made, ReplicaPair.Schema, Cancellation);
        await Pair.CatchUpAsync();

        var dump = await DumpAsync(TimeSpan.FromHours(1));

        var events = await File.ReadAllTextAsync(dump.Files.Single(file => file.Contains("90-events")), Cancellation);
        Assert.Contains(" ENABLE DO DELETE", events, StringComparison.Ordinal);
        var reported = Assert.Single(dump.Report.Findings, finding => finding.Code == "mysql.event-state");
        Assert.Equal($"`{ReplicaPair.Schema}`.`yearly`", reported.Subject);
    }

    [Fact]
    public async Task A_stopped_replica_is_reported()
    {
        await Pair.Replica.ExecuteAsync($"STOP {Pair.Word}", null, Cancellation);

        var dump = await DumpAsync(TimeSpan.FromHours(1));

        Assert.Contains(dump.Report.Findings, finding => finding.Code == "mysql.replication-stopped");
        Assert.NotNull(dump.Facts.Position!.Gtid);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<Dump> DumpAsync(TimeSpan allowed) =>
        _fixture.DumpAsync(
            Pair.Replica,
            new MySqlCaptureOptions { Schemas = [ReplicaPair.Schema], MaximumLag = allowed }
        );

    /// <summary>The current position of the source.</summary>
    private async Task<MySqlPosition> PositionAsync()
    {
        var log = (await Pair.Source.RowsAsync(Pair.SourceLog, null, Cancellation))[0];
        var gtid = await Pair.Source.ScalarAsync($"SELECT @@GLOBAL.{Pair.SourceGtid}", null, Cancellation);
        return new MySqlPosition(Gtid: gtid, SourceBinlogFile: log[0], SourceBinlogOffset: long.Parse(log[1]!));
    }

    private Task<long> LagAsync() => Pair.StatusAsync("Seconds_Behind_Master");
}

public sealed class MariaDbReplicaTests(MariaDbReplicaPair pair) : ReplicaTests, IClassFixture<MariaDbReplicaPair>
{
    private protected override ReplicaPair Pair => pair;
}

[Slow]
public sealed class MySqlReplicaTests(MySqlReplicaPair pair) : ReplicaTests, IClassFixture<MySqlReplicaPair>
{
    private protected override ReplicaPair Pair => pair;
}

[Slow]
public sealed class OldMySqlReplicaTests(OldMySqlReplicaPair pair) : ReplicaTests, IClassFixture<OldMySqlReplicaPair>
{
    private protected override ReplicaPair Pair => pair;
}
