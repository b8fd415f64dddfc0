using Dr.Preflight;
using Dr.Providers.Hosts;
using Dr.Providers.Preflight;
using Dr.Providers.Tests.Hosts;

namespace Dr.Providers.Tests.Preflight;

/// <summary>A machine of a large cluster, which all others call at once.</summary>
[Collection(LabCollection.Name)]
public sealed class ListenersTests(LabFixture lab)
{
    private const string Word = "dr-preflight run-1 node3";

    // why: whoever only calls and hangs up is quicker than systemd, which has four hundred calls before it then
    private const string CallScript = """
        bash -c 'for ((i = 0; i < 400; i++)); do exec 3<>"/dev/tcp/127.0.0.1/$0"; done
          for ((i = 0; i < 60; i++)); do
            exec 3<>"/dev/tcp/127.0.0.1/$0" && IFS= read -r -t 5 word <&3 && [ -n "$word" ] && break
            sleep 0.5
          done
          echo "$word"' "$1" 2>/dev/null
        """;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Four_hundred_calls_at_once_close_no_port()
    {
        var host = lab.Lab.Host("node3");
        var port = new RequiredPort(23790, PortProtocol.Tcp, "a test", [], []);
        await new Listeners(host, Word).OpenAsync([port], Stop);

        var called = await host.RunAsync(HostCommand.Shell(CallScript, $"{port.Number}"), Stop);
        await new PreflightTraces(host, isOwn: true).SweepAsync(null, Stop);

        Assert.Equal($"{Word}\n", called.Output);
    }
}
