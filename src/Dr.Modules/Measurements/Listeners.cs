using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>
/// Listens on a host's unused ports during a measurement, with one systemd socket each. TCP replies with this run's token; UDP records
/// what it receives. Needs only systemd, sh and cat, and never takes a port from another program.
/// </summary>
public sealed class Listeners(IHost host, string word)
{
    private const int NotAble = 17;

    // A datagram is recorded shortly after it was sent.
    private const string HearScript = """
        [ "$(cat "$1/word" 2>/dev/null)" = "$2" ] || exit 17
        i=0
        while [ $i -lt 10 ]; do
          heard=0; for f in "$1"/heard-*; do [ ! -e "$f" ] || heard=$((heard + $(sort -u "$f" | wc -l))); done
          [ $heard -lt "$3" ] || break
          sleep 0.2; i=$((i+1))
        done
        for f in "$1"/heard-*; do [ ! -e "$f" ] || sort -u "$f" | sed "s/^/${f##*-} /"; done
        """;

    private static readonly string s_openScript = EmbeddedScript.Read(typeof(Listeners), "open-listeners.sh");

    /// <summary>What our TCP listeners answer.</summary>
    public static string Word(string run, string host) => $"dr-preflight {run} {host}";

    /// <returns>The ports that are now open. The others were unavailable.</returns>
    /// <exception cref="HostException">Dr cannot listen on this host at all.</exception>
    public async Task<IReadOnlySet<(PortProtocol Protocol, int Port)>> OpenAsync(
        IReadOnlyList<RequiredPort> ports,
        CancellationToken cancellationToken
    )
    {
        var command = HostCommand.Shell(s_openScript, [PreflightTraces.Folder, word, .. ports.Select(Unit)]);
        var opened = await host.RunAsync(command, cancellationToken);
        return opened.Succeeded
            ? ports
                .Where(port => opened.Output.Split('\n').Contains(Unit(port)))
                .Select(port => (port.Protocol, port.Number))
                .ToHashSet()
            : throw new HostException(
                $"cannot listen on {host.Name}: {opened.LastLine}",
                opened.ExitCode == NotAble
                    ? "without listeners the ports between the hosts cannot be measured"
                    : "check `systemctl status 'dr-preflight-*.socket'` on that host"
            );
    }

    /// <summary>The tokens received on each UDP port.</summary>
    /// <param name="expected">The wait ends once this many have arrived.</param>
    /// <exception cref="HostException">Another preflight has taken the listeners over.</exception>
    public async Task<IReadOnlySet<(int Port, string Word)>> ReceivedAsync(
        int expected,
        CancellationToken cancellationToken
    )
    {
        var result = await host.RunAsync(
            HostCommand.Shell(HearScript, PreflightTraces.Folder, word, $"{expected}"),
            cancellationToken
        );
        return result.Succeeded
            ? result
                .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ', 2))
                .Where(words => words.Length == 2)
                .Select(words => (int.Parse(words[0]), words[1]))
                .ToHashSet()
            : throw new HostException(
                $"cannot measure the ports of {host.Name}: another preflight has started there",
                "find out who else is checking these hosts, then try again"
            );
    }

    private static string Unit(RequiredPort port) =>
        port.Protocol == PortProtocol.Tcp ? $"tcp-{port.Number}" : $"udp@{port.Number}";
}
