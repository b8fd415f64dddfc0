using Dr.Errors;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Streams that are interrupted.</summary>
[Slow]
public sealed class CaptureInterruptedTests(LargeKeyspace keyspace) : IClassFixture<LargeKeyspace>
{
    private const int InMidStream = 1 << 20;

    private EtcdCluster Cluster => keyspace.Cluster;

    [Fact]
    public async Task A_member_that_freezes_mid_stream_is_abandoned_and_the_next_is_used()
    {
        var (scenario, frozen) = (Scenario(), -1);

        var captured = await scenario.CaptureAsync(Once(() => Cluster.PauseMemberAsync(frozen = Started(scenario))));
        await Cluster.UnpauseMemberAsync(frozen);

        await AssertNextWasUsedAsync(captured, scenario, "no data received for 2 seconds");
    }

    [Fact]
    public async Task A_member_that_dies_mid_stream_is_abandoned_and_the_next_is_used()
    {
        var (scenario, dead) = (Scenario(), -1);

        var captured = await scenario.CaptureAsync(Once(() => Cluster.KillMemberAsync(dead = Started(scenario))));
        await Cluster.StartMemberAsync(dead);

        await AssertNextWasUsedAsync(captured, scenario, "cannot stream the etcd snapshot");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stream_that_the_network_cuts_or_stalls_is_abandoned_and_the_next_member_is_used(bool cut)
    {
        var proxies = Cluster.Members.Select(m => FaultProxy.Before(m.Address, 2379)).ToList();
        var connection = CaptureScenario.ConnectionTo(Cluster) with
        {
            Endpoints = [.. proxies.Select(p => new Uri($"http://{p.Address}"))],
        };
        var scenario = new CaptureScenario(connection) { Options = WaitTimeout };
        var fault = cut
            ? ProxyFault.CutAfter(InMidStream, ProxyDirection.FromServer)
            : ProxyFault.StallAfter(InMidStream, ProxyDirection.FromServer);

        var captured = await scenario.CaptureAsync(Once(() => Task.FromResult(proxies[Started(scenario)].Add(fault))));

        await AssertNextWasUsedAsync(captured, scenario, "cannot stream the etcd snapshot");
        Assert.Equal(1, fault.Exercised);
        foreach (var proxy in proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_very_slow_stream_fails_at_the_deadline()
    {
        await using var cluster = await LargeKeyspace.StartAsync(members: 1);
        await using var proxy = FaultProxy.Before(cluster.Members[0].Address, 2379);
        var connection = CaptureScenario.ConnectionTo(cluster) with
        {
            Endpoints = [new Uri($"http://{proxy.Address}")],
        };
        var options = WaitTimeout with { MinimumDeadline = TimeSpan.FromSeconds(3), SlowestBytesPerSecond = 1 << 30 };
        var scenario = new CaptureScenario(connection) { Options = options };
        await using var capture = await scenario.BeginAsync();
        proxy.Add(ProxyFault.Throttle(1 << 20, ProxyDirection.FromServer));

        var e = await Assert.ThrowsAsync<SourceUnavailableException>(() =>
            capture.Artifacts[0].WriteAsync(new HashedSink(Stream.Null), TestContext.Current.CancellationToken)
        );

        Assert.Contains("deadline", e.Message, StringComparison.Ordinal);
        Assert.False(capture.Artifacts[0].CanRetry);
        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_sink_failure_is_not_blamed_on_the_member()
    {
        await using var capture = await Scenario().BeginAsync();
        var full = new SinkHook(Stream.Null, InMidStream, () => throw new IOException("no space left"));

        await Assert.ThrowsAsync<IOException>(() =>
            capture.Artifacts[0].WriteAsync(new HashedSink(full), TestContext.Current.CancellationToken)
        );
        await capture.Artifacts[0].WriteAsync(new HashedSink(Stream.Null), TestContext.Current.CancellationToken);

        var report = await capture.EndAsync(TestContext.Current.CancellationToken);
        Assert.DoesNotContain(report.Findings, f => f.IsDegrading);
    }

    private static EtcdCaptureOptions WaitTimeout { get; } = new() { Stall = TimeSpan.FromSeconds(2) };

    private static Func<Stream, Stream> Once(Func<Task> inMidStream)
    {
        var tries = 0;
        return sink => tries++ == 0 ? new SinkHook(sink, InMidStream, inMidStream) : sink;
    }

    private CaptureScenario Scenario() => new(CaptureScenario.ConnectionTo(Cluster)) { Options = WaitTimeout };

    // the member whose snapshot is being streamed, by its index
    private static int Started(CaptureScenario scenario) =>
        scenario.Events.Last(e => e is { Step: "etcd/snapshot.db", Kind: RunEventKind.Started }).Text[^1] - '1';

    private static async Task AssertNextWasUsedAsync(Captured captured, CaptureScenario scenario, string why)
    {
        var tries = scenario.Events.Where(e => e is { Step: "etcd/snapshot.db", Kind: RunEventKind.Started }).ToList();
        Assert.Equal(2, tries.Count);
        var finding = Assert.Single(captured.Degrading, f => f.Code == "etcd.snapshot-failed");
        Assert.EndsWith(finding.Subject, tries[0].Text, StringComparison.Ordinal);
        Assert.EndsWith(captured.Member, tries[1].Text, StringComparison.Ordinal);
        Assert.NotEqual(finding.Subject, captured.Member);
        Assert.Contains(why, finding.Message, StringComparison.Ordinal);
        using var folder = TestFolder.Create("capture");
        (await StockSnapshot.RestoreAsync(EtcdVersion.V35, folder, captured.Snapshot)).Succeeded();
    }
}
