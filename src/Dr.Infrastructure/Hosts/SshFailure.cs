using Dr.Recovery;

namespace Dr.Infrastructure.Hosts;

/// <summary>Turns the output of a failed <c>ssh</c> into an error with a hint.</summary>
public static class SshFailure
{
    public const string ForwardRefused = "remote port forwarding failed";

    internal const string Recorded = "sudo records the input or output of commands, which include passwords and keys";

    private const string Nameless = "Could not resolve";

    // Order matters: ssh reports an unreadable key even if the login succeeded with another key.
    private static readonly (string Mentions, string Hint)[] s_known =
    [
        (
            "REMOTE HOST IDENTIFICATION HAS CHANGED",
            "this may be another machine: compare its key (`ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` on its console), then fix known_hosts or the inventory's hostKey"
        ),
        (
            "Host key verification failed",
            "compare its key on its console, then add it to known_hosts or as `hostKey` to the inventory; for the service, then run `dr-service init --discover` again"
        ),
        (
            ForwardRefused,
            "allow it for this user: `AllowTcpForwarding remote` in sshd_config, and no `restrict` or `no-port-forwarding` in authorized_keys"
        ),
        (
            Recorded,
            "add `Defaults:USER !log_input, !log_output` for that user to the host's sudoers (`visudo`), or log in as root"
        ),
        ("must have a tty", "remove `Defaults requiretty` from the host's sudoers (`visudo`), or log in as root"),
        ("a password is required", "allow that user to run sudo without a password, or log in as root"),
        ("sudo:", "allow that user to run sudo without a password, or log in as root"),
        (
            "Load key",
            "make the key file private to this user (`chown`, `chmod 600`), and check that it has Unix line endings and a final newline"
        ),
        (
            "Permission denied",
            "try `{0}` manually; this user's key or agent must log in without a prompt (`sudo` drops a forwarded agent, `sudo -E` keeps it); `dr-service init --discover` gives the service a login on a new node"
        ),
        (Nameless, "check the address in the inventory; if DNS is down, use IP addresses"),
    ];

    // OpenSSH's mux.c reports with these words that the master of a shared connection is gone.
    private static readonly string[] s_sharing = ["mux_client", "muxclient", "control master", "Shared connection to"];

    /// <summary>
    /// Whether the shared connection has ended, so that a new one may succeed. If it ends after the session was opened, ssh prints nothing.
    /// </summary>
    public static bool IsOfSharing(HostResult result) =>
        string.IsNullOrWhiteSpace(result.Error)
        || s_sharing.Any(words => result.LastLine.Contains(words, StringComparison.Ordinal));

    public static HostException Of(string name, SshAccess access, HostResult result)
    {
        var (expected, hint) = s_known.FirstOrDefault(known =>
            result.Error.Contains(known.Mentions, StringComparison.Ordinal)
        );
        var why = result
            .Error.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .LastOrDefault(line => expected is null || line.Contains(expected, StringComparison.Ordinal));
        return new HostException(
            $"cannot reach {name} by ssh to {access.Address}: {why ?? result.LastLine}",
            hint?.Replace("{0}", Login(access), StringComparison.Ordinal)
                ?? $"check that the host is up and that `{Login(access)}` works from here"
        )
        {
            IsUnreachable = expected is null or Nameless,
            MayBeRetried = expected is not ForwardRefused,
        };
    }

    /// <summary>The equivalent ssh command, for hints.</summary>
    private static string Login(SshAccess access)
    {
        var port = access.Port is { } number ? $"-p {number} " : "";
        var key = access.IdentityFile is { } file ? $"-i {file} " : "";
        var user = access.User is { } name ? $"{name}@" : "";
        return $"ssh {port}{key}{user}{access.Address}";
    }
}
