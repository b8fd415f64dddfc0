using Dr.Sources.Machines.LoadBalancing;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Tests.LoadBalancing;

public sealed class RouteProofTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_load_balancer_that_fails_during_a_proof_is_reported_only_as_not_responding()
    {
        var route = new LoadBalancerRoute("app.example", "/", ["node1", "node2"], LoadBalancerRoute.DefaultPort);
        var balancer = new LoadBalancerInventory("127.0.0.1", [route]) { Https = 1, Within = TimeSpan.Zero };
        var client = new LoadBalancerClient(balancer, TimeProvider.System);
        var proof = new RouteProof(balancer, route, client, "word", TimeProvider.System);

        var without = await proof.GoesOnWithoutAsync("node1", Cancellation);
        var again = await proof.ComesBackAsync("node1", Cancellation);

        Assert.NotNull(without);
        Assert.Equal(("load-balancer.no-answer", "127.0.0.1:1"), (without.Code, without.Subject));
        Assert.Equal(without, again);
    }
}
