using Dr.Application.Recovery;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Application.Tests.Configuration;

public sealed class SshCommandLineTests
{
    private static readonly SshAccess s_access = new("site-a") { Port = 22 };

    [Fact]
    public void One_route_to_a_host_uses_one_connection() => Assert.Equal(Socket(s_access), Socket(s_access with { }));

    /// <summary>Two aliases of the operator's configuration may be one address behind two bastions.</summary>
    [Fact]
    public void Different_routes_never_share_a_connection() =>
        Assert.Distinct(
            new[]
            {
                s_access,
                s_access with
                {
                    Address = "site-b",
                },
                s_access with
                {
                    IdentityFile = "/root/other",
                },
                s_access with
                {
                    HostKey = "ssh-ed25519 AAAA",
                },
            }.Select(Socket)
        );

    /// <summary>ssh expands <c>%C</c> to 40 digits and adds 17 characters while it creates the socket. The address limit is 107.</summary>
    [Fact]
    public void If_the_socket_path_is_too_long_each_command_has_its_own_connection()
    {
        var fits = SshCommandLine.Sharing(new string('x', 33), "0123456789ab")[^1];
        var longer = SshCommandLine.Sharing(new string('x', 34), "0123456789ab");

        Assert.Equal(107, fits.Length - "ControlPath=%C".Length + 40 + 17);
        Assert.Equal(["ControlMaster=no", "ControlPath=none"], longer);
    }

    /// <summary>On RHEL and SUSE sudo omits these folders from the path, and etcd or Docker may be installed there.</summary>
    [Fact]
    public async Task Programs_below_usr_local_are_found_regardless_of_the_sudo_path()
    {
        var remote = new SshCommandLine("node1", s_access, "ssh").Of(["/bin/sh", "-c", "echo $PATH"])[^1];
        string[] there = ["/usr/bin/env", "PATH=/sbin:/bin:/usr/sbin:/usr/bin", "/bin/sh", "-c", remote];

        var output = await new LocalHost("node1", TimeProvider.System).RunAsync(
            new HostCommand(there) { Input = "\n" },
            TestContext.Current.CancellationToken
        );

        Assert.Contains("/usr/local/bin", output.Output.Trim().Split(':'));
    }

    /// <summary>TCP doubles its retry interval: after a failed attempt just before the link recovers, it waits as long again.</summary>
    [Fact]
    public void A_connection_survives_a_twenty_second_link_outage_and_a_command_outlasts_the_connection()
    {
        var (pause, silence) = WaitTimeout();
        // why: a command that the silent connection had not started is retried on a new one
        var reconnect = int.Parse(Option(s_access, "ConnectTimeout"));

        // why: the last response is up to one interval older than the first lost packet; a round trip of 300 ms adds a second to the
        // doubled time, and ssh counts whole seconds
        Assert.InRange(silence, pause + (2 * 20) + 2, new HostCommand(["true"]).Timeout.TotalSeconds - reconnect - 1);
    }

    [Fact]
    public void A_run_behind_a_silent_link_is_not_considered_dead_before_its_connections_time_out() =>
        Assert.InRange(WaitTimeout().Silence, 0, RunCopies.Dead.TotalSeconds);

    /// <summary>Seconds between two keepalive probes to a silent host, and until its connection is closed.</summary>
    private static (int Pause, int Silence) WaitTimeout()
    {
        var pause = int.Parse(Option(s_access, "ServerAliveInterval"));
        return (pause, pause * (1 + int.Parse(Option(s_access, "ServerAliveCountMax"))));
    }

    private static string Socket(SshAccess access) => Option(access, "ControlPath");

    private static string Option(SshAccess access, string name) =>
        new SshCommandLine("node1", access, "ssh")
            .Of(["true"])
            .Single(option => option.StartsWith($"{name}=", StringComparison.Ordinal))[(name.Length + 1)..];
}
