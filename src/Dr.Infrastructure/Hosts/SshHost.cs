using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Dr.Recovery;

namespace Dr.Infrastructure.Hosts;

/// <summary>
/// A machine reached through the system's <c>ssh</c>, with one connection for all commands. It needs POSIX sh, GNU coreutils and systemd.
/// Dr leaves nothing there except the files that it puts.
/// </summary>
/// <remarks>
/// If the connection breaks, the command fails here but may keep running there. One that had not started is tried again. Exit code 255 of a
/// command arrives as 254. Without a terminal, any prompt (a passphrase, an unknown host key, sudo's password) fails with a hint.
/// </remarks>
/// <param name="node">See <see cref="SshCommandLine.Node"/>.</param>
internal sealed partial class SshHost(
    string name,
    SshAccess access,
    TimeProvider clock,
    string program = "ssh",
    string? node = null
) : IHost
{
    private const char Mark = '\u0001';

    // On stdout, a mark and a newline precede the command's output.
    private const int MarkSize = 2;
    private const string Absent = "absent";
    private const int SshFailed = 255;
    private static readonly TimeSpan s_putLimit = TimeSpan.FromHours(6);
    private static readonly TimeSpan s_ending = TimeSpan.FromSeconds(5);

    // openssl uses the CPU's hash instructions and coreutils mostly does not, so it takes a quarter of the time.
    private const string PutScript = """
        set -e; umask 077; mkdir -p "$(dirname "$1")"
        cat >"$1.part"; sync "$1.part" 2>/dev/null || sync
        openssl dgst -sha256 -r <"$1.part" 2>/dev/null || sha256sum <"$1.part"
        """;

    private const string NameScript = """mv -fT -- "$1.part" "$1"; sync "$(dirname "$1")" 2>/dev/null || sync""";

    // Reads the time from /proc, because starting a program takes longer than a write to a good disk.
    private const string MeasureScript = """
        umask 077; mkdir -p "$1" || exit 1
        f="$1/.dr-sync-$$"; trap 'rm -f "$f"' EXIT; i=0
        now() { read -r now idle </proc/uptime; now=${now%.*}${now#*.}; }
        now; end=$((now + $3 / 10))
        while [ $i -lt "$2" ] && now && [ $now -lt $end ]; do
          dd if=/dev/zero of="$f" bs="$4" count=1 seek=$i conv=notrunc oflag=dsync 2>&1 || exit 1
          i=$((i+1))
        done
        """;

    private readonly SshCommandLine _line = new(name, access, program) { Node = node };

    public string Name => name;

    public string Machine => $"{access.Address}:{access.Port?.ToString(CultureInfo.InvariantCulture) ?? "ssh"}";

    public IHostServices Services => new SystemdServices(this);

    public async Task<HostResult> RunAsync(HostCommand command, CancellationToken cancellationToken)
    {
        var marked = command with { OutputLimit = command.OutputLimit + MarkSize };
        var isAlone = command.IsLongLived || command is { Forward: not null, ForwardsLittle: false };
        var child = marked.AsChild(_line.Of(command.Arguments, command.Forward, isAlone), clock, Mark);
        try
        {
            var result = await RunAsync(child, cancellationToken) ?? throw command.Late(name);
            return result.Error.StartsWith($"{Mark}{Absent}\n", StringComparison.Ordinal)
                ? throw command.NotThere(name, null)
                : result;
        }
        finally
        {
            if (!isAlone && command.Forward is { } forward)
            {
                await new ChildProcess(_line.Cancelling(forward), clock) { Timeout = s_ending }.RunAsync(
                    CancellationToken.None
                );
            }
        }
    }

    public async Task PutAsync(string path, Stream content, CancellationToken cancellationToken)
    {
        using var sha = SHA256.Create();
        try
        {
            await using var hashed = new CryptoStream(content, sha, CryptoStreamMode.Read, leaveOpen: true);
            var child = new ChildProcess(_line.Of(HostCommand.Syncing(PutScript, path).Arguments), clock)
            {
                Prompt = Mark,
                Input = hashed,
                Timeout = s_putLimit,
            };
            var result =
                await RunAsync(child, cancellationToken)
                ?? throw new HostException(
                    $"cannot write {path} on {name}: not done within {s_putLimit.TotalHours:0} hours",
                    "check the network link and the disk of that host"
                );
            if (result.Required($"write {path}", name).Split(' ')[0] != Convert.ToHexStringLower(sha.Hash!))
            {
                throw new HostException(
                    $"cannot write {path} on {name}: checksum mismatch after the transfer",
                    "try again; if it happens again, suspect that host's memory or disk"
                );
            }

            await this.RequireAsync($"write {path}", HostCommand.Syncing(NameScript, path), cancellationToken);
        }
        catch
        {
            await ForgetAsync($"{path}.part");
            throw;
        }
    }

    public async Task<IReadOnlyList<TimeSpan>> MeasureSyncAsync(
        string folder,
        SyncMeasurement measurement,
        CancellationToken cancellationToken
    )
    {
        var command = HostCommand.Shell(
            MeasureScript,
            folder,
            $"{measurement.Writes}",
            $"{(long)measurement.Budget.TotalMilliseconds}",
            $"{SyncMeasurement.BlockSize}"
        );
        command = command with { Timeout = command.Timeout + measurement.Budget };
        var output = await this.RequireAsync($"measure the disk of {folder}", command, cancellationToken);
        return
        [
            .. DdTime()
                .Matches(output)
                .Select(match =>
                    TimeSpan.FromSeconds(double.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))
                ),
        ];
    }

    /// <returns>The command's output without the marks; null on timeout.</returns>
    private async Task<HostResult?> RunAsync(ChildProcess child, CancellationToken cancellationToken)
    {
        try
        {
            var result = await child.RunAsync(error => EndThereAsync(child, error), cancellationToken);
            if (result is { ExitCode: SshFailed } && !child.IsAnswered && SshFailure.IsOfSharing(WithoutMarks(result)))
            {
                result = await child.RunAsync(error => EndThereAsync(child, error), cancellationToken);
            }

            return result switch
            {
                null => null,
                not null when !child.IsAnswered => throw SshFailure.Of(name, access, WithoutMarks(result)),
                { ExitCode: SshFailed } => throw new HostException(
                    $"the connection to {name} broke while a command ran there: {WithoutMarks(result).LastLine}",
                    "check that the host is up and reachable, then resume"
                )
                {
                    IsUnreachable = true,
                },
                _ => WithoutMarks(result),
            };
        }
        catch (Win32Exception exception)
        {
            throw new HostException(
                $"cannot run ssh for {name}: {exception.Message}",
                "install OpenSSH's client on this machine",
                exception
            );
        }
    }

    // Killing the local ssh would leave the command running on the host.
    private async Task EndThereAsync(ChildProcess child, Func<string> error)
    {
        if (!child.IsAnswered)
        {
            return;
        }

        var group = await new Poll(clock, s_ending, TimeSpan.FromMilliseconds(50)).UntilAsync(
            () => Task.FromResult(GroupOf(error())),
            found => found is not null,
            CancellationToken.None
        );
        if (group is not null)
        {
            var kill = new ChildProcess(_line.Ending(group), clock) { Prompt = Mark, Timeout = s_ending };
            await kill.RunAsync(CancellationToken.None);
        }
    }

    private static string? GroupOf(string error) =>
        error.IndexOf(Mark) is var started && started >= 0 && error.IndexOf('\n', started) is var end && end > started
            ? error[(started + 1)..end]
            : null;

    private async Task ForgetAsync(string path)
    {
        try
        {
            await RunAsync(HostCommand.Shell("""rm -f -- "$1" """, path), CancellationToken.None);
        }
        catch (HostException)
        {
            // The original failure is more useful, and the next put overwrites the partial file.
        }
    }

    // Output before a mark comes from ssh, sudo or the login shell. On RHEL and SUSE the shell also reads .bashrc for commands,
    // and a greeting printed there would be parsed as the result.
    private static HostResult WithoutMarks(HostResult result) =>
        result with
        {
            Output = WithoutMark(result.Output),
            Error = WithoutMark(result.Error),
        };

    internal static string WithoutMark(string text)
    {
        var started = text.IndexOf(Mark);
        if (started < 0)
        {
            return text;
        }

        var end = text.IndexOf('\n', started);
        return end < 0 ? "" : text[(end + 1)..];
    }

    [GeneratedRegex(@"([0-9.eE+-]+) s(?:econds)?,", RegexOptions.CultureInvariant)]
    private static partial Regex DdTime();
}
