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
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_fails_quickly_if_the_bucket_is_unreachable_at_the_start()
    {
        await using var scenario = await ScenarioAsync();
        await scenario.Proxy.RefuseAsync();
        await scenario.FailsAsync(Cancellation);
        (await scenario.Stage.Restore("list").RunAsync(Cancellation)).AssertError(1, "bucket-");
        scenario.Proxy.AcceptAgain();
        await scenario.RecoversAsync(0, Cancellation);
    }

    [Fact]
    public async Task A_backup_fails_and_leaves_no_point_if_the_bucket_becomes_unreachable_midway()
    {
        await using var scenario = await ScenarioAsync();
        var sent = await scenario.BackUpOnceAsync(Cancellation) / 2;
        var stall = scenario.Proxy.Add(ProxyFault.StallAfter(sent, ProxyDirection.ToServer));
        using var backup = RunningProgram.Start(scenario.Stage.Service("backup", Stage.Cluster));
        await Waiting.UntilAsync(
            "the upload is half-way",
            TimeSpan.FromSeconds(60),
            _ => Task.FromResult(stall.Exercised > 0),
            Cancellation
        );
        await scenario.Proxy.RefuseAsync();
        (await backup.EndAsync(Cancellation)).AssertError(1, "bucket-");
        scenario.Proxy.AcceptAgain();
        await scenario.RecoversAsync(1, Cancellation);
    }

    [Fact]
    public async Task A_failed_listing_is_an_error_and_not_an_empty_store()
    {
        await using var scenario = await ScenarioAsync();
        await scenario.BackUpOnceAsync(Cancellation);
        scenario.Proxy.Add(ProxyFault.Answer(HttpStatusCode.InternalServerError, int.MaxValue, when: IsList));
        await scenario.FailsAsync(Cancellation);
        (await scenario.Stage.Restore("list", "--json").RunAsync(Cancellation)).AssertError(1, "list");
        (await scenario.Stage.RunOf().RunAsync(Cancellation)).AssertError(1, "list");
        await scenario.RecoversAsync(1, Cancellation);
    }

    private async Task<BucketScenario> ScenarioAsync() =>
        await BucketScenario.SetAsync(await source.StageAsync(), await gateways.GetAsync(), Cancellation);

    private static bool IsList(ProxyRequest request) =>
        request.Method == "GET" && request.Target.Contains("list-type", StringComparison.Ordinal);
}
