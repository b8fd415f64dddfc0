using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Modules.Measurements;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Preflight;

[Collection(LabCollection.Name)]
public sealed class RoundTripTests(LabFixture fixture)
{
    // ("bash",12,3) instead of ("bash",pid=12,fd=3)
    private const string OldTool = """
        printf '#!/bin/sh\n/bin/ss "$@" | sed "s/pid=//g; s/fd=//g"\n' >/usr/local/bin/ss
        chmod 755 /usr/local/bin/ss
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Round_trips_are_also_read_from_the_ss_of_the_first_RHEL_7()
    {
        var host = fixture.Lab.Host("node1");
        var ssh = new RequiredPort(22, PortProtocol.Tcp, "ssh", [], []);
        await host.RunAsync(HostCommand.Shell(OldTool), Cancellation);

        var answers = await new LinkProbe(host).CallAsync(
            [new PortCall("node2", Lab.Address("node2"), ssh, null)],
            Cancellation
        );

        await host.RunAsync(HostCommand.Shell("rm /usr/local/bin/ss"), Cancellation);
        Assert.True(answers.RoundTrips["node2"] > 0);
    }
}
