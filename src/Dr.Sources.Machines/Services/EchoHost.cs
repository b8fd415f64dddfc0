using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Machines.Services;

/// <summary>
/// Runs stand-ins for the backends of one host: a systemd socket for each port, with a script that echoes HTTP requests and WebSocket
/// messages. Requires only systemd, sh and coreutils.
/// </summary>
/// <remarks>
/// The units are named <c>dr-echo-*</c> and are stored under <c>/run</c> with their files. If a check is killed, the next check or a
/// reboot removes them, and they stop by themselves after the given time.
/// </remarks>
internal sealed class EchoHost(IHost host, IReadOnlyList<int> ports, string word)
{
    /// <summary>A shell snippet that frees the ports if a check lost its connection to the host and left them in use.</summary>
    public const string FreePorts = $"[ ! -d {Folder} ] || systemctl stop 'dr-echo-*'\n";

    private const int NotAble = 17;
    private const string Folder = "/run/dr-echo";

    // Only root can have left anything. systemd 219 treats a pattern without a unit type as matching only services.
    private const string SweepScript = """
        [ "$(id -u)" = 0 ] || exit 0
        systemctl stop 'dr-echo-*.socket' 'dr-echo-*.service' 2>/dev/null
        systemctl reset-failed 'dr-echo-*.socket' 'dr-echo-*.service' 2>/dev/null
        rm -rf /run/dr-echo /run/systemd/system/dr-echo-*
        systemctl daemon-reload
        """;

    private static readonly string s_answerScript = EmbeddedScript.Read(typeof(EchoHost), "answer-request.sh");

    private static readonly string s_openScript = EmbeddedScript.Read(typeof(EchoHost), "open-stand-ins.sh");

    public string Name => host.Name;

    /// <summary>The client's Sec-WebSocket-Key.</summary>
    public static string KeyOf(string word) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(word))[..16]);

    /// <summary>The matching Sec-WebSocket-Accept. Precomputed, so that the host needs no hashing tool.</summary>
    [SuppressMessage(
        "Security",
        "CA5350:Do Not Use Weak Cryptographic Algorithms",
        Justification = "RFC 6455 requires it, and it is not used for security"
    )]
    public static string AcceptOf(string word) =>
        Convert.ToBase64String(
            SHA1.HashData(Encoding.ASCII.GetBytes(KeyOf(word) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"))
        );

    /// <param name="life">The time after which the stand-ins stop, if Dr has not removed them.</param>
    /// <returns>The ports that were opened. The others are in use.</returns>
    /// <exception cref="HostException">No listener can be opened on the host.</exception>
    public async Task<IReadOnlyList<int>> OpenAsync(TimeSpan life, CancellationToken cancellationToken)
    {
        await SweepAsync(cancellationToken);
        var command = HostCommand.Shell(
            s_openScript,
            [
                Folder,
                $"{word} {host.Name}",
                AcceptOf(word),
                $"{(int)life.TotalSeconds}",
                .. ports.Select(port => $"{port}"),
            ]
        ) with
        {
            Input = s_answerScript,
        };
        var opened = await host.RunAsync(command, cancellationToken);
        return opened.Succeeded
            ?
            [
                .. opened
                    .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(port => int.Parse(port, CultureInfo.InvariantCulture)),
            ]
            : throw new HostException(
                $"cannot start stand-ins for the backends of {host.Name}: {opened.LastLine}",
                opened.ExitCode == NotAble
                    ? "without stand-ins the load balancer's routes cannot be proven"
                    : "check `systemctl status 'dr-echo-*.socket'` there"
            );
    }

    /// <summary>Makes the port refuse connections, like a dead backend.</summary>
    public Task CloseAsync(int port, CancellationToken cancellationToken) => DoAsync("stop", port, cancellationToken);

    public Task ReopenAsync(int port, CancellationToken cancellationToken) => DoAsync("start", port, cancellationToken);

    /// <summary>Removes all stand-ins, including those of a killed check.</summary>
    public Task SweepAsync(CancellationToken cancellationToken) =>
        host.RequireAsync("remove stand-ins", HostCommand.Shell(SweepScript), cancellationToken);

    private Task DoAsync(string verb, int port, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"{verb} the stand-in on port {port}",
            HostCommand.Shell("""systemctl "$1" "dr-echo-$2.socket" """, verb, $"{port}"),
            cancellationToken
        );
}
