using System.Text;

namespace Dr.Infrastructure.Hosts;

/// <summary>A command for a host. Arguments are visible to all its users, so they must not contain secrets.</summary>
public sealed record HostCommand(IReadOnlyList<string> Arguments)
{
    // Before coreutils 8.24, as on RHEL 7, sync ignores file arguments and flushes the whole machine.
    private static readonly TimeSpan s_sync = TimeSpan.FromMinutes(5);

    /// <summary>What the command reads; empty by default.</summary>
    public string Input { get; init; } = "";

    /// <summary>For a conversation with the command: what it reads instead of <see cref="Input"/>, and what takes its output as it comes.</summary>
    /// <remarks>On an SSH host, lines from the login may precede that output.</remarks>
    public (Stream Input, Stream Output)? Pipes { get; init; }

    /// <value>70 seconds, so that a dead host is not reported as slow: ssh drops a silent connection after 50, then reconnects for 10.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(70);

    /// <summary>How much of each output is kept, from its start; the rest is read and dropped.</summary>
    /// <value>1 MiB.</value>
    public int OutputLimit { get; init; } = 1 << 20;

    /// <summary>
    /// If set, the input stays open while the command runs. It ends on cancellation or when Dr dies, and the command must then exit
    /// by itself. It is killed only if it still runs this long after a cancellation.
    /// </summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>While the command runs on an SSH host, that loopback port there leads to this loopback port here.</summary>
    public (int There, int Here)? Forward { get; init; }

    /// <summary>That port uses the shared connection, which saves a login. If Dr is killed, the port stays for a minute.</summary>
    public bool ForwardsLittle { get; init; }

    /// <summary>It gets an SSH connection of its own, because sshd allows only ten commands at once on the shared one.</summary>
    public bool IsLongLived { get; init; }

    /// <summary>A POSIX shell script; its parameters are <c>$1</c>, <c>$2</c>, … and need no quoting.</summary>
    public static HostCommand Shell(string script, params IReadOnlyList<string> parameters) =>
        new(["/bin/sh", "-c", script, "sh", .. parameters]);

    /// <summary>A script that calls <c>sync</c>, with the time that this may take.</summary>
    public static HostCommand Syncing(string script, params IReadOnlyList<string> parameters) =>
        Shell(script, parameters) with
        {
            Timeout = s_sync,
        };

    internal ChildProcess AsChild(IReadOnlyList<string> arguments, TimeProvider clock, char? prompt = null) =>
        new(arguments, clock)
        {
            Prompt = prompt,
            Input = Pipes?.Input ?? new MemoryStream(Encoding.UTF8.GetBytes(Input)),
            Output = Pipes?.Output,
            OutputLimit = OutputLimit,
            Timeout = Timeout,
            Grace = Grace,
        };

    public HostException Late(string host) =>
        new(
            $"{this} on {host} did not end within {Timeout.TotalSeconds:0} s",
            "check the load and the disk of that host"
        );

    internal HostException NotThere(string host, Exception? why) =>
        new(
            $"cannot run {Arguments[0]} on {host}: {why?.Message ?? "there is no such program"}",
            "check that it is installed and executable",
            why
        );

    public override string ToString() => string.Join(' ', Arguments.Where(argument => !argument.Contains('\n')));
}
