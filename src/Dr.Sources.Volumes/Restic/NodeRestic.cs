using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Randomness;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs restic on a node, which reaches the repository through the SSH connection.</summary>
/// <param name="folder">Holds the binary on the node, and its temporary files.</param>
internal sealed class NodeRestic(IHost host, string folder, LocalRestic local, IRandomSource random)
{
    // Below the ports of NodePort Services and of outgoing connections.
    private const int FirstPort = 20000;
    private const int Ports = 10000;
    private const int PortAttempts = 3;

    // restic prints an error for each file that it cannot read.
    private const int OutputLimit = 64 << 20;

    // The secrets arrive on stdin, which then stays open. It ends if Dr dies, which kills restic and lets the script finish.
    private const string Prelude = """
        folder=$1 url=$2 user=$3; shift 3
        IFS= read -r password && IFS= read -r token || exit 1
        trap '' HUP PIPE
        work="$folder/restic.$$"
        (umask 077; mkdir -p "$work") || exit 1
        trap 'rm -rf "$work"' EXIT
        exec 3<&0 </dev/null
        stock() {
          unset RESTIC_PASSWORD_FILE RESTIC_PASSWORD_COMMAND RESTIC_REPOSITORY_FILE
          RESTIC_REPOSITORY=$url RESTIC_PASSWORD=$password RESTIC_REST_USERNAME=$user RESTIC_REST_PASSWORD=$token TMPDIR=$work \
            "$folder/restic" --cache-dir "$work" --quiet "$@" 3<&- &
          child=$!
          { echo 1000 >"/proc/$child/oom_score_adj"; } 2>/dev/null
          { read -r _ <&3; kill -KILL $child; } >/dev/null 2>&1 &
          watcher=$!
          wait $child; code=$?
          kill $watcher 2>/dev/null
          return $code
        }

        """;

    public IHost Host => host;

    public string Folder => folder;

    public ResticFiles Files => local.Files;

    /// <summary>Takes the output of a script as it comes; null to return it at the end.</summary>
    private Stream? Output { get; init; }

    public NodeRestic With(Stream output) => new(host, folder, local, random) { Output = output };

    /// <summary>Runs a script in which <c>stock ARGUMENT…</c> calls restic, and <c>$work</c> is a private folder.</summary>
    /// <param name="grace">How long the script needs to finish after restic was killed.</param>
    /// <param name="lines">What the script can read from descriptor 3 before it calls restic.</param>
    /// <exception cref="HostException">The node cannot be reached, or the time is over.</exception>
    /// <exception cref="Errors.DrException">The store failed.</exception>
    public async Task<HostResult> RunAsync(
        GatewayRights rights,
        string script,
        IReadOnlyList<string> parameters,
        TimeSpan timeout,
        TimeSpan grace,
        CancellationToken cancellationToken,
        params IReadOnlyList<string> lines
    )
    {
        await using var gateway = new ResticGateway(local.Files, rights, random);
        var input = $"{string.Join('\n', [local.Password, gateway.Token, .. lines])}\n";
        for (var attempt = 1; ; attempt++)
        {
            var port = HostSet.IsOverSsh(host) ? RandomPort() : gateway.Port;
            var command = HostCommand.Shell(
                Prelude + script,
                [folder, ResticGateway.UrlOf(port), ResticGateway.User, .. parameters]
            ) with
            {
                Input = input,
                Pipes = Output is null ? null : (new MemoryStream(Encoding.UTF8.GetBytes(input)), Output),
                OutputLimit = OutputLimit,
                Forward = (port, gateway.Port),
                Timeout = timeout,
                Grace = grace,
            };
            try
            {
                var result = await host.RunAsync(command, cancellationToken);
                gateway.ThrowIfFailed();
                return result;
            }
            catch (HostException exception)
                when (attempt < PortAttempts
                    && exception.Message.Contains(SshFailure.ForwardRefused, StringComparison.Ordinal)
                )
            {
                // The port may be in use. The script has not started, or gets no answer from the gateway.
            }
            catch (HostException exception) when (exception.Message == command.Late(host.Name).Message)
            {
                // That message has all arguments, including the commands of a hook.
                throw new HostException(
                    $"restic on {host.Name} did not end within {HumanText.Duration(timeout)}",
                    "check the node's disk and the speed of the store; for a backup, volumes.timeout in dr.yaml sets this time, and the next one continues the copy"
                );
            }
        }
    }

    private int RandomPort()
    {
        Span<byte> bytes = stackalloc byte[2];
        random.Fill(bytes);
        return FirstPort + (BitConverter.ToUInt16(bytes) % Ports);
    }
}
