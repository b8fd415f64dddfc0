using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Modules.Measurements;
using Dr.Recovery;
using Dr.Sources.Etcd.Replacement;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>The port of a member that has not started yet, on machines that are booting.</summary>
[Collection(LabCollection.Name)]
public sealed class PeerPortListenerTests(LabFixture lab)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_rejecting_firewall_is_distinguished_from_an_unused_port_and_from_another_preflight()
    {
        var host = lab.Lab.Host("node2");
        var peer = new Uri($"http://{Lab.Address("node2")}:2380");
        var listener = await PeerPortListener.OpenAsync(
            host,
            peer,
            RunId.Parse("run-20261122T031000Z-000001"),
            Cancellation
        );

        var open = await CallAsync(listener);
        await lab.Lab.DoAsync(["block", "node2", "2380", "reject", "node1"], Cancellation);
        var blocked = await CallAsync(listener);
        await lab.Lab.DoAsync("heal", "node2", Cancellation);
        await listener.EnsureOpenAsync(Cancellation);
        // why: another preflight starts with the same call
        await PeerPortListener.CloseAsync(host, Cancellation);

        Assert.Equal((PortOutcome.Open, PortOutcome.Refused), (open, blocked));
        await Assert.ThrowsAsync<HostException>(() => listener.EnsureOpenAsync(Cancellation));
    }

    private async Task<PortOutcome> CallAsync(PeerPortListener listener)
    {
        var answers = await new LinkProbe(lab.Lab.Host("node1")).CallAsync([listener.Call], Cancellation);
        return listener.Evaluate(answers.Outcomes[0]).Outcome;
    }
}
