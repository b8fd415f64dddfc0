using System.Globalization;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>Probes all peers from one host, in parallel.</summary>
public sealed class LinkProbe(IHost host)
{
    // The kernel retransmits its first packet after one and three seconds. Packet loss must not be reported as a blocked port.
    private const int ConnectSeconds = 5;
    private const string Nothing = "-";

    // bash can connect without any other program, and is on every known host. nc is the fallback.
    private const string Script = """
        LC_ALL=C; export LC_ALL
        command -v bash >/dev/null 2>&1 && caller=bash || { command -v nc >/dev/null 2>&1 && caller=nc || caller=none; }
        # one write a line: calls run side by side, and their lines must not mix
        line() { set -f; IFS="$newline"; set -- $1; IFS=' '; printf '%s\n' "$*"; }

        # of a connection that stands the kernel knows the round trip: what we could time would be the time of a busy host, too.
        # our own line is that with ("bash",pid=12,fd=3) or, as an old ss writes it, ("bash",12,3)
        connect_bash='exec 3<>"/dev/tcp/$1/$2" || exit 1; echo open
          all=$(ss -tinp "dport = :$2" 2>/dev/null); own=${all#*[=,]$$,}
          if [ "$own" != "$all" ] && [[ $own =~ [[:space:]]rtt:([0-9.]+) ]]; then
            printf "rtt %s %s\n" "$5" "${BASH_REMATCH[1]}" >&9
          fi
          [ "$3" = - ] || { IFS= read -t "$4" -r word <&3; printf "%s\n" "$word"; }'
        tcp() {
          case $caller in
            bash)
              out=$(timeout "$limit" bash -c "$connect_bash" bash "$2" "$3" "$4" 3 "$5" 2>&1); code=$?
              # a busy host accepts at once, and has its word a while later; the time may be over in the middle of it
              case "$4 $out" in
                "- "* | *" open"*"$4") ;;
                *" open"*) out=$(timeout 20 bash -c "$connect_bash" bash "$2" "$3" "$4" 18 "$5" 2>&1); code=$? ;;
              esac ;;
            nc) out=$(timeout "$limit" nc -v -w 3 "$2" "$3" 2>&1 </dev/null); code=$?; [ $code -ne 0 ] || out="open $out" ;;
            none) out="neither bash nor nc is there"; code=127 ;;
          esac
          line "tcp $1 $code $out"
        }

        # nothing answers: reading waits a moment, and hears what a router says of the last datagram
        send_bash='exec 3<>"/dev/udp/$1/$2" || exit 1
          for i in 1 2 3; do printf "%s\n" "$3" >&3 || exit 1; IFS= read -r -t 0.2 word <&3; [ $? -ne 1 ] || exit 1; done'
        udp() {
          case $caller in
            bash) out=$(timeout "$limit" bash -c "$send_bash" bash "$2" "$3" "$4" 2>&1); code=$? ;;
            nc) out=$(printf '%s\n' "$4" | timeout "$limit" nc -u -w 1 "$2" "$3" 2>&1); code=0 ;;
            none) out="neither bash nor nc is there"; code=127 ;;
          esac
          line "udp $1 $code $out"
        }

        exec 9>&1
        newline='
        '
        limit=$1; calls=$(cat)
        each() { printf '%s\n' "$calls" | { while read -r what rest; do [ "$what" != "$1" ] || { set -f; eval "$what $rest" & }; done; wait; }; }
        each tcp & each udp; wait
        exit 0
        """;

    /// <returns>The outcome of each probe, and the round trip to each peer if it could be measured.</returns>
    /// <exception cref="HostException">The host cannot be reached.</exception>
    public async Task<LinkAnswers> CallAsync(IReadOnlyList<PortCall> calls, CancellationToken cancellationToken)
    {
        var lines = string.Join('\n', calls.Select(Line)) + "\n";
        var command = HostCommand.Shell(Script, $"{ConnectSeconds}") with { Input = lines };
        var output = await host.RequireAsync("call its peers", command, cancellationToken);
        return LinkAnswers.Parse(output, calls);
    }

    private static string Line(PortCall call, int index)
    {
        var protocol = call.Port.Protocol == PortProtocol.Tcp ? "tcp" : "udp";
        var word = call.Word is null ? Nothing : $"'{call.Word}'";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{protocol} {index} {call.Address} {call.Port.Number} {word} {call.To}"
        );
    }
}

/// <summary>One port of a peer to probe.</summary>
/// <param name="Word">TCP: the token that Dr's listener sends, or null if a service has the port. UDP: the token to send.</param>
public sealed record PortCall(string To, string Address, RequiredPort Port, string? Word);
