using System.Net;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// If the network or the S3 server fails, a backup leaves a complete point or none, gives a useful error, and the next run succeeds.
/// </summary>
[Slow]
public sealed class BucketFaultTests(SharedSource source, SharedRadosGateway gateways)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_fails_quickly_if_the_bucket_is_unreachable_at_the_start()
    {
        await using var scene = await SceneAsync();
        await scene.Proxy.RefuseAsync();
        await scene.FailsAsync(Stop);
        (await scene.Stage.Restore("list").RunAsync(Stop)).AssertError(1, "bucket-");
        scene.Proxy.AcceptAgain();
        await scene.RecoversAsync(0, Stop);
    }

    [Fact]
    public async Task A_backup_fails_and_leaves_no_point_if_the_bucket_becomes_unreachable_midway()
    {
        await using var scene = await SceneAsync();
        var sent = await scene.BackUpOnceAsync(Stop) / 2;
        var stall = scene.Proxy.Add(ProxyFault.StallAfter(sent, ProxyDirection.ToServer));
        using var backup = RunningProgram.Start(scene.Stage.Service("backup", Stage.Cluster));
        await Waiting.UntilAsync(
            "the upload is half-way",
            TimeSpan.FromSeconds(60),
            _ => Task.FromResult(stall.Exercised > 0),
            Stop
        );
        await scene.Proxy.RefuseAsync();
        (await backup.EndAsync(Stop)).AssertError(1, "bucket-");
        scene.Proxy.AcceptAgain();
        await scene.RecoversAsync(1, Stop);
    }

    [Fact]
    public async Task A_failed_listing_is_an_error_and_not_an_empty_store()
    {
        await using var scene = await SceneAsync();
        await scene.BackUpOnceAsync(Stop);
        scene.Proxy.Add(ProxyFault.Answer(HttpStatusCode.InternalServerError, int.MaxValue, when: IsList));
        await scene.FailsAsync(Stop);
        (await scene.Stage.Restore("list", "--json").RunAsync(Stop)).AssertError(1, "list");
        (await scene.Stage.RunOf().RunAsync(Stop)).AssertError(1, "list");
        await scene.RecoversAsync(1, Stop);
    }

    private async Task<BucketScene> SceneAsync() =>
        await BucketScene.SetAsync(await source.StageAsync(), await gateways.GetAsync(), Stop);

    private static bool IsList(ProxyRequest request) =>
        request.Method == "GET" && request.Target.Contains("list-type", StringComparison.Ordinal);
}
