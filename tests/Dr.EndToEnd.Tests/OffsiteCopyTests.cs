using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.Infrastructure.S3;
using Dr.Retention;
using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.EndToEnd.Tests;

/// <summary>The primary store is a directory, and its copy is a bucket unless the test needs to unmount it.</summary>
[Slow]
public sealed class OffsiteCopyTests(SharedMinio minio, SharedSource shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task After_the_site_is_lost_the_copy_restores_the_cluster_to_a_moment()
    {
        await using var source = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        var bucket = await AddCopyAsync(stage, "every: 1s");
        await source.Gateway.PutAsync("/k/in-the-point", "-", Cancellation);
        var point = (string)(await stage.BackUpAsync(Cancellation)).Json["id"]!;
        using var service = RunningProgram.Start(stage.Service("run"));
        await source.Gateway.PutAsync("/k/before", "-", Cancellation);
        await CopiedAsync(stage);
        var moment = await CopiedAsync(stage);
        await source.Gateway.PutAsync("/k/after", "-", Cancellation);
        await CopiedAsync(stage);
        await service.KillAsync(Cancellation);
        var copy = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json["copies"]![0]!;
        Assert.Equal(point, (string?)copy["newest"]);
        await LockedSegmentsStayAsync(stage, bucket);
        await SourceClusters.LoseAsync(source, Cancellation);
        Directory.Delete(stage.Store, recursive: true);
        Directory.Delete(stage.File("state"), recursive: true);
        string[] run = ["run", "latest", "--inventory", stage.Machines.Inventory, "--yes", "--at", moment];

        (await stage.Restore(run).RunAsync(Cancellation)).AssertError(1, point, "--store offsite");
        (await stage.Restore([.. run, "--store", "offsite"]).RunAsync(Cancellation)).AssertExitCode(0);

        var keys = await StockTools.RunAsync(
            StockTools.Etcdctl(Machines.Version),
            [$"--endpoints={stage.Machines.Endpoints[0]}", "get", "/k/", "--prefix", "--keys-only"],
            cancellationToken: Cancellation
        );
        Assert.Equal(
            ["/k/before", "/k/in-the-point"],
            keys.Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        );
    }

    [Fact]
    public async Task A_drill_from_the_copy_reports_its_origin_and_is_recorded_in_both_stores()
    {
        await using var stage = await shared.StageAsync();
        stage.CanProve();
        await AddCopyAsync(stage);
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        (await stage.Service("copy", Stage.Cluster).RunAsync(Cancellation)).AssertExitCode(0);
        Directory.Delete(Path.Combine(stage.Store, Stage.Cluster, "points"), recursive: true);

        var drill = await stage.Restore("drill", "--store", "offsite", "--json").RunAsync(Cancellation);

        Assert.Contains(
            drill.AssertExitCode(0).Json["report"]!["findings"]!.AsArray(),
            finding => (string?)finding!["code"] == "copy.drilled"
        );
        foreach (var store in new[] { "primary", "offsite" })
        {
            using var points = stage.Points(store);
            Assert.Single(await points.Catalog.ReadDrillsAsync(Cancellation));
        }
    }

    [Fact]
    public async Task A_copy_that_returns_from_an_outage_without_a_segment_gets_it_again()
    {
        await using var source = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        using var subnet = LoopbackSubnet.Claim();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{subnet.Address(1)}:8420") };
        var (copy, unmounted) = (Directory.CreateDirectory(stage.File("offsite")).FullName, stage.File("unmounted"));
        stage.Configure(settings =>
            settings with
            {
                Continuous = ["every: 1s"],
                Rest = $$"""
                    service: {listen: "http://{{http.BaseAddress.Authority}}"}
                    schedule: {proof: never, prune: never, check: never, drill: never}
                    copies: [{name: offsite, file: {directory: "{{copy}}"} }]
                    """,
            }
        );
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        using (var first = RunningProgram.Start(stage.Service("run")))
        {
            while (Segments().Count < 3)
            {
                await source.Gateway.PutAsync("/k", "-", Cancellation);
                await CopiedAsync(stage);
            }

            await first.KillAsync(Cancellation);
        }

        // A new service lists the copy with those segments in it.
        using var service = RunningProgram.Start(stage.Service("run"));
        await CopiedAsync(stage);
        var lost = Segments()[1];
        var bytes = await File.ReadAllBytesAsync(lost, Cancellation);
        File.Delete(lost);
        Directory.Move(copy, unmounted);
        await UntilFailingIsAsync(1);
        Directory.Move(unmounted, copy);
        await UntilFailingIsAsync(0);

        await Waiting.UntilAsync(
            "the segment is back",
            Waiting.WaitTimeout,
            _ => Task.FromResult(File.Exists(lost)),
            Cancellation
        );
        Assert.Equal(bytes, await File.ReadAllBytesAsync(lost, Cancellation));

        List<string> Segments() =>
            [.. Directory.GetFiles(copy, "*.seg", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

        Task UntilFailingIsAsync(int value) =>
            Waiting.UntilAsync(
                $"dr_copy_failing is {value}",
                Waiting.WaitTimeout,
                async stop =>
                    Regex.IsMatch(
                        await http.GetStringAsync(new Uri("/metrics", UriKind.Relative), stop),
                        $@"dr_copy_failing\{{.*\}} {value}\b"
                    ),
                Cancellation
            );
    }

    private async Task<S3StoreOptions> AddCopyAsync(Stage stage, params string[] continuous)
    {
        var bucket = await S3TestStores.BucketAsync(await minio.GetAsync(), objectLock: true, Cancellation);
        stage.Configure(settings =>
            settings with
            {
                Continuous = continuous,
                Rest = $$"""
                    service: {listen: "http://127.0.0.1:0"}
                    schedule: {proof: never, prune: never, check: never, drill: never}
                    copies:
                      - name: offsite
                        prefix: dr
                        s3:
                          bucket: {{bucket.Bucket}}
                          endpoint: "{{bucket.Endpoint}}"
                          pathStyle: true
                          region: us-east-1
                          objectLock: {mode: governance, days: 1}
                    """,
            }
        );
        return bucket with { ObjectLock = new S3ObjectLock(S3LockMode.Governance, 1) };
    }

    private static async Task LockedSegmentsStayAsync(Stage stage, S3StoreOptions bucket)
    {
        using var copy = stage.Points("offsite");
        using var store = S3TestStores.Open(bucket);
        var expired = new ChainDecision(
            Assert.Single(await copy.Segments.OutlineAsync(null, Cancellation)),
            null,
            long.MaxValue
        );
        var (removed, findings) = await new SegmentRetention(copy.Layout, copy.Segments, (_, _) => null).RemoveAsync(
            store,
            [expired],
            TimeProvider.System.GetUtcNow(),
            Cancellation
        );
        Assert.Equal((0, 0), (removed, findings.Count));
    }

    /// <returns>A moment after all writes so far, which the copy covers.</returns>
    private static async Task<string> CopiedAsync(Stage stage)
    {
        var (now, until) = (TimeProvider.System.GetUtcNow(), default(DateTimeOffset));
        using var copy = stage.Points("offsite");
        await Waiting.UntilAsync(
            "the changes are in the copy",
            Waiting.WaitTimeout,
            async stop =>
                await CoveredWindow.ReadAsync(copy.Segments, (await copy.ListAsync(stop)).UsableSince(), stop)
                    is [.., var window]
                && (until = window.Until) > now,
            Cancellation
        );
        return RestoreMoment.Text(until);
    }
}
