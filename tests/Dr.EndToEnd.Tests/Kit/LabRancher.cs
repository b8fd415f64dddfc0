using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// A stub for the Rancher server on node6 of the lab, as a unit. Like Rancher, it reads the key for Rancher's Secrets from the database at
/// startup, and then answers <c>/ping</c>.
/// </summary>
internal sealed class LabRancher : IAsyncDisposable
{
    public const string Name = "rancher-server";
    public const string Unit = $"/etc/systemd/system/{Name}.service";
    public const string Program = $"/usr/local/bin/{Name}";

    private const string Server = """
        #!/usr/bin/perl
        use IO::Socket::INET;
        # why: whoever only looks whether the port is open has hung up before the answer
        $SIG{PIPE} = 'IGNORE';
        my $key;
        sleep 1 until $key = `mariadb -N -e "SELECT value FROM cattle.data WHERE name = 'api.local.key'" 2>/dev/null`;
        my $door = IO::Socket::INET->new(LocalPort => 8080, Listen => 50, ReuseAddr => 1) or die $!;
        while (my $call = $door->accept) {
          while (my $line = <$call>) { last if $line =~ /^\s*$/ }
          print $call "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nConnection: close\r\n\r\npong\n";
          close $call;
        }
        """;

    private readonly Lab _lab;

    private LabRancher(Lab lab) => _lab = lab;

    /// <summary>Starts the old instance.</summary>
    public static async Task<LabRancher> StartAsync(Lab lab, CancellationToken cancellationToken)
    {
        var rancher = new LabRancher(lab);
        const string Lines = $"""
            [Service]
            ExecStart={Program}
            Restart=on-failure

            [Install]
            WantedBy=multi-user.target

            """;
        await rancher.PutAsync(Program, Server, cancellationToken);
        await rancher.PutAsync(Unit, Lines, cancellationToken);
        await rancher.ShellAsync(
            $"chmod 755 {Program}; systemctl daemon-reload; systemctl enable -q --now {Name}",
            cancellationToken
        );
        return rancher;
    }

    /// <summary>Simulates a replacement machine that has only the program.</summary>
    public Task BurnAsync(CancellationToken cancellationToken) =>
        ShellAsync(
            $"systemctl disable -q --now {Name} 2>/dev/null || :; rm -f {Unit}*; systemctl daemon-reload",
            cancellationToken
        );

    public async ValueTask DisposeAsync() => await BurnAsync(CancellationToken.None);

    private async Task PutAsync(string path, string text, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
        await _lab.Host(Lab.Servers).PutAsync(path, content, cancellationToken);
    }

    private async Task ShellAsync(string script, CancellationToken cancellationToken)
    {
        var result = await _lab.Host(Lab.Servers).RunAsync(HostCommand.Shell($"set -e; {script}"), cancellationToken);
        Assert.True(result.Succeeded, result.ToString());
    }
}
