using System.Net;
using System.Net.Sockets;
using Dr.Infrastructure.Confinement;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>What a program can do on restored files, if Dr runs as root and if it runs as another user.</summary>
public sealed class ConfinementTests : IDisposable
{
    private const string Probe = """
        import os, socket, sys
        def attempt(name, action):
            try: action(); print(name, end=" ")
            except OSError: pass
        attempt("inside", lambda: open("file", "w"))
        attempt("listen", lambda: socket.socket(socket.AF_UNIX).bind("own"))
        attempt("read", lambda: open(sys.argv[1] + "/key"))
        attempt("write", lambda: open(sys.argv[1] + "/new", "w"))
        attempt("unix", lambda: socket.socket(socket.AF_UNIX).connect(sys.argv[1] + "/socket"))
        attempt("tcp", lambda: socket.create_connection(("127.0.0.1", int(sys.argv[2]))))
        attempt("udp", lambda: socket.socket(socket.AF_INET6, socket.SOCK_DGRAM))
        print(os.getuid(), os.getgroups(), "AWS_EC2_METADATA_DISABLED" in os.environ, open("/proc/self/status").read().split("CapEff:")[1].split()[0])
        """;

    private readonly string _outer = Directory.CreateTempSubdirectory("dr-confined-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, "--confine-server", "inside listen 65534")]
    [InlineData(0, "--confine-client", "inside listen unix 65534")]
    [InlineData(4711, "--confine-server", "inside listen 4711")]
    public async Task A_program_has_no_privileges_no_network_and_only_its_folder(int user, string role, string allowed)
    {
        using var tcp = new TcpListener(IPAddress.Loopback, 0);
        using var unix = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        tcp.Start();
        unix.Bind(new UnixDomainSocketEndPoint($"{_outer}/socket"));
        unix.Listen();

        // The permissions of the files allow everything. The user can run Dr wherever it was built.
        var result = await StockTools.RunAsync(
            "unshare",
            [
                "--mount",
                "bash",
                "-ec",
                $"""
                mkdir {_outer}/work {_outer}/dr; touch {_outer}/key; chmod -R a+rwX {_outer}; mount --bind {AppContext.BaseDirectory} {_outer}/dr
                DOTNET_EnableDiagnostics=0 exec setpriv --reuid={user} --regid={user} --clear-groups {_outer}/dr/dr-restore {role} {_outer}/work '' /usr/bin/python3 -c "$0" {_outer} {(
                    (IPEndPoint)tcp.LocalEndpoint
                ).Port}
                """,
                Probe,
            ],
            cancellationToken: Cancellation
        );

        Assert.Equal($"{allowed} [] False 0000000000000000", result.Succeeded().Output.Trim());
    }

    [Fact]
    public async Task All_processes_end_with_the_input_even_if_they_start_a_session()
    {
        var folder = new ConfinedFolder(Directory.CreateDirectory($"{_outer}/work").FullName, [], TimeProvider.System);
        File.SetUnixFileMode(folder.Path, (UnixFileMode)511);
        using var stop = new CancellationTokenSource();
        var running = folder.RunAsync(
            "setsid sh -c 'echo $$ >new; mv new child; exec sleep 600' & wait",
            [],
            stop.Token
        );
        await Waiting.UntilAsync(
            "the child",
            Waiting.WaitTimeout,
            _ => Task.FromResult(File.Exists($"{folder.Path}/child")),
            Cancellation
        );
        var child = (await File.ReadAllTextAsync($"{folder.Path}/child", Cancellation)).Trim();

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await Waiting.UntilAsync(
            "its end",
            TimeSpan.FromSeconds(30),
            _ => Task.FromResult(!Directory.Exists($"/proc/{child}/cwd/.")),
            Cancellation
        );
    }

    public void Dispose() => Directory.Delete(_outer, recursive: true);
}
