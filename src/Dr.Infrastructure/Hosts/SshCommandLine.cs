using System.Security.Cryptography;
using System.Text;
using Dr.Recovery;

namespace Dr.Infrastructure.Hosts;

/// <summary>Builds the <c>ssh</c> command line for one host, including the remote command.</summary>
public sealed class SshCommandLine(string name, SshAccess access, string program)
{
    // PATH is extended because sudo on RHEL and SUSE omits /usr/local, and non-root logins have no sbin.
    // $$ is the wrapper even inside $(…); field 5 of stat is the process group. 255 is ssh's own exit code for a failure.
    // The command starts only when Dr has answered the mark on stdout with a line. Until then, Dr knows that it can safely try again.
    private const string Wrapper = """
        LC_ALL=C; PATH=$PATH:/usr/sbin:/sbin:/usr/local/sbin:/usr/local/bin; export LC_ALL PATH
        printf '\001%s\n' "$(read -r s </proc/$$/stat; set -- ${s##*) }; echo "$3")" >&2; printf '\001\n'
        read -r s || exit 255
        command -v "$1" >/dev/null 2>&1 || { printf '\001%s\n' absent >&2; exit 127; }
        "$@"; c=$?; [ $c -ne 255 ] || c=254; exit $c
        """;

    // Passwords and keys pass through these streams. sudo replaces a stream with a pipe of its own only in order to record it.
    private const string Streams = "$(readlink /proc/$$/fd/0 /proc/$$/fd/1)";
    private const string ThroughSudo = $$"""exec sudo -n -- /bin/sh -c "$0" sh "{{Streams}}" "$@" """;
    private const string RefuseRecording = $$"""
        [ -z "$1" ] || [ "$1" = "{{Streams}}" ] || { echo '{{SshFailure.Recorded}}' >&2; exit 1; }; shift
        """;

    // A socket path is limited to 107 bytes. `/dr-`, the digest, a dash and the 40 digits of %C take 57, and the temporary name under which
    // ssh first creates the socket takes 17 more.
    private const int MaxFolderLength = 107 - 57 - 17;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] s_notShared = ["-oControlMaster=no", "-oControlPath=none"];

    // A connection outlives its process. Another process may be in another network, where the same address is another machine.
    private static readonly string s_process = $"{Environment.ProcessId} {TimeProvider.System.GetTimestamp()}";

    /// <summary>For the pod of a <see cref="NodeDaemonSet"/>: the node that it must be on. Otherwise null.</summary>
    internal string? Node { get; init; }

    // All those pods have one host key, and the address of a deleted pod may go to that of another node.
    private string NodeGuard =>
        Node is null
            ? ""
            : $$"""[ "$DR_NODE" = {{Quote(Node)}} ] || { echo 'the pod is on another node' >&2; exit 255; }; """;

    /// <param name="arguments">The remote command; each argument arrives unchanged.</param>
    /// <param name="forward">See <see cref="HostCommand.Forward"/>.</param>
    public IReadOnlyList<string> Of(
        IReadOnlyList<string> arguments,
        (int There, int Here)? forward = null,
        bool isLongLived = false
    )
    {
        string[] remote = access.Sudo
            ? ["/bin/sh", "-c", ThroughSudo, $"{RefuseRecording}\n{Wrapper}", .. arguments]
            : ["/bin/sh", "-c", Wrapper, "sh", .. arguments];
        return
        [
            program,
            .. isLongLived ? s_notShared : [],
            .. Forwarding(forward),
            .. Options(),
            "--",
            access.Address,
            $"{NodeGuard}exec {string.Join(' ', remote.Select(Quote))}",
        ];
    }

    /// <summary>Ends a forward on the shared connection, where it outlasts its command.</summary>
    public IReadOnlyList<string> Cancelling((int There, int Here) forward) =>
        [program, "-Ocancel", .. Forwarding(forward), .. Options(), "--", access.Address];

    /// <summary>Kills a process group on the host.</summary>
    public IReadOnlyList<string> Ending(string group) => Of(["kill", "-KILL", $"-{group}"]);

    // ssh takes the first value of each option.
    private static string[] Forwarding((int There, int Here)? forward) =>
        forward is var (there, here)
            ? ["-oClearAllForwardings=no", "-oExitOnForwardFailure=yes", $"-R127.0.0.1:{there}:127.0.0.1:{here}"]
            : [];

    private IEnumerable<string> Options() =>
        [
            "-T",
            "-x",
            // The user's configuration may send every connection through a bastion.
            .. Node is null ? Array.Empty<string>() : ["-F", "/dev/null"],
            .. Settings().SelectMany(setting => (string[])["-o", setting]),
            .. access.User is { } user ? ["-l", user] : Array.Empty<string>(),
            .. access.Port is { } port ? ["-p", $"{port}"] : Array.Empty<string>(),
            .. access.IdentityFile is { } file ? ["-i", file] : Array.Empty<string>(),
        ];

    private IReadOnlyList<string> Settings()
    {
        var folder = ControlFolder();
        // %C covers only address, port and user. Behind two bastions one address can be two machines, and a connection that was
        // opened with another key, or without a pinned host key, must not be reused.
        var way = Digest($"{s_process} {name} {access}");
        return
        [
            "BatchMode=yes",
            "StrictHostKeyChecking=yes",
            "ConnectTimeout=10",
            // TCP doubles its retransmission delay, so after a 20 s outage it may retry only 41 s after the first lost packet. The last
            // reply can be up to 5 s older than that, and ssh gives up 5 × (9 + 1) s after it.
            "ServerAliveInterval=5",
            "ServerAliveCountMax=9",
            .. Sharing(folder, way),
            "ClearAllForwardings=yes",
            "LogLevel=ERROR",
            .. access.IdentityFile is null ? Array.Empty<string>() : ["IdentitiesOnly=yes"],
            .. access.HostKey is { } key
                ? [$"UserKnownHostsFile={Pin(folder, key)}", "GlobalKnownHostsFile=/dev/null", $"HostKeyAlias={name}"]
                : Array.Empty<string>(),
        ];
    }

    /// <summary>The options for connection sharing. It is disabled if the folder's path is too long for a socket.</summary>
    internal static IReadOnlyList<string> Sharing(string folder, string way) =>
        Encoding.UTF8.GetByteCount(folder) > MaxFolderLength
            ? ["ControlMaster=no", "ControlPath=none"]
            : ["ControlMaster=auto", "ControlPersist=60", $"ControlPath={folder}/dr-{way}-%C"];

    // Access to the socket gives a login, so both folders are private to the user.
    internal static string ControlFolder()
    {
        if (
            Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR") is { Length: > 0 } runtime
            && Directory.Exists(runtime)
        )
        {
            return runtime;
        }

        var home = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".ssh");
        Directory.CreateDirectory(home, Private);
        return home;
    }

    private string Pin(string folder, string key)
    {
        var path = Path.Combine(folder, $"dr-host-{Digest(KnownHost(key))}");
        if (!File.Exists(path))
        {
            var partial = $"{path}.{Environment.ProcessId}.{Environment.CurrentManagedThreadId}";
            File.WriteAllText(partial, KnownHost(key));
            File.Move(partial, path, overwrite: true);
        }

        return path;
    }

    private string KnownHost(string key) => $"{name} {key}\n";

    private static string Digest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];

    public static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>The same for a command that is shown to the user.</summary>
    public static string QuoteIfNeeded(string text) =>
        text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '-' or '_')
            ? text
            : Quote(text);
}
