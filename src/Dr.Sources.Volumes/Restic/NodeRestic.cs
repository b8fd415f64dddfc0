using System.Security.Cryptography;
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

    // A backup prints the names of databases and of changed files.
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
          { read -r _ <&3; kill -KILL $child; } >/dev/null 2>&1 &
          watcher=$!
          wait $child; code=$?
          kill $watcher 2>/dev/null
          return $code
        }

        """;

    // A power cut leaves temporary files, which are encrypted.
    private const string SurveyScript = """
        for work in "$1"/restic.[0-9]*; do [ -d "/proc/${work##*.}" ] || rm -rf "$work"; done
        uname -m
        [ ! -x "$1/restic" ] || sha256sum <"$1/restic"
        """;

    private const string StartScript = """chmod 700 "$1/restic" && "$1/restic" version""";

    public IHost Host => host;

    public string Folder => folder;

    public ResticFiles Files => local.Files;

    /// <summary>Sends restic for the node's CPU, unless the node has the same one.</summary>
    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public async Task InstallAsync(CancellationToken cancellationToken)
    {
        var survey = await host.RequireAsync(
            $"look for restic in {folder}",
            HostCommand.Shell(SurveyScript, folder),
            cancellationToken
        );
        var machine = survey.Split('\n')[0];
        var path =
            (
                machine.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')
                    ? local.ProgramFor(machine)
                    : null
            )
            ?? throw new HostException(
                $"cannot run restic on {host.Name}: this machine has none for its CPU, {machine}",
                $"put a static restic for that CPU on the PATH of this machine, named restic-{machine}"
            );
        await using var program = File.OpenRead(path);
        var digest = Convert.ToHexStringLower(await SHA256.HashDataAsync(program, CancellationToken.None));
        if (survey.Contains(digest, StringComparison.Ordinal))
        {
            return;
        }

        program.Position = 0;
        await host.PutAsync($"{folder}/restic", program, cancellationToken);
        if (
            await host.RunAsync(HostCommand.Shell(StartScript, folder), cancellationToken) is
            { Succeeded: false } result
        )
        {
            await new HostFiles(host).RemoveAsync($"{folder}/restic", cancellationToken);
            throw new HostException(
                $"cannot run {folder}/restic on {host.Name}: {result.LastLine}",
                $"check that {path} is static or the node has its C library, and that {folder} is not mounted noexec"
            );
        }
    }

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
        for (var attempt = 1; ; attempt++)
        {
            var port = HostSet.IsOverSsh(host) ? RandomPort() : gateway.Port;
            var command = HostCommand.Shell(
                Prelude + script,
                [folder, ResticGateway.UrlOf(port), ResticGateway.User, .. parameters]
            ) with
            {
                Input = $"{string.Join('\n', [local.Password, gateway.Token, .. lines])}\n",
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
                    "check the node's disk and the speed of the store; for a backup, volumes.timeout in dr.yaml sets this time"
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
