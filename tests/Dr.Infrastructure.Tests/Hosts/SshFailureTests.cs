using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed class SshFailureTests
{
    [Theory]
    [InlineData("Load key \"/k\": error in libcrypto\nroot@h: Permission denied (publickey).", "Load key", "chmod 600")]
    [InlineData("Load key \"/k\": invalid format\nsudo: a password is required", "a password", "without a password")]
    [InlineData("sudo: sorry, you must have a tty to run sudo", "must have a tty", "requiretty")]
    [InlineData("root@h: Permission denied (publickey).", "Permission denied", "sudo -E")]
    [InlineData("ssh: Could not resolve hostname h: Name or service not known", "Could not resolve", "IP addresses")]
    public void The_root_cause_is_reported_instead_of_follow_up_errors_or_harmless_warnings(
        string output,
        string cause,
        string next
    )
    {
        var failure = SshFailure.Of("node1", new SshAccess("10.0.0.1"), new HostResult(255, "", output));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.Contains(next, failure.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("mm_send_fd: sendmsg(2): Broken pipe\nmux_client_request_session: send fds failed", true)]
    [InlineData("Failed to connect to new control master", true)]
    [InlineData("mux_client_request_session: read from master failed\nssh: connect to host h: timed out", false)]
    [InlineData("root@h: Permission denied (publickey).", false)]
    public void Only_a_failure_of_the_shared_connection_is_worth_another_attempt(string output, bool expected) =>
        Assert.Equal(expected, SshFailure.IsOfSharing(new HostResult(255, "", output)));

    [Theory]
    [InlineData("root@h: Permission denied (publickey).")]
    [InlineData("ssh: connect to host 10.0.0.1 port 2222: Connection refused")]
    public void The_suggested_manual_command_uses_the_same_login(string output)
    {
        var access = new SshAccess("10.0.0.1")
        {
            User = "dr",
            Port = 2222,
            IdentityFile = "/k",
        };

        var failure = SshFailure.Of("node1", access, new HostResult(255, "", output));

        Assert.Contains("`ssh -p 2222 -i /k dr@10.0.0.1`", failure.Hint, StringComparison.Ordinal);
    }
}
