using System.Net;
using System.Net.Sockets;
using Dr.Infrastructure.Confinement;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>What a program can do on restored files, if Dr runs as root and if it runs as another user.</summary>
public sealed class ConfinementTests : IDisposable
{
    private const string Probe = """
        import fcntl, os, resource, signal, socket, subprocess, sys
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
        attempt("datagram", lambda: socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM))
        attempt("link", lambda: os.symlink(sys.argv[1] + "/socket", "link"))
        attempt("arguments", lambda: open(f"/proc/{os.getppid()}/cmdline"))

        # A new Landlock allows these on the program's own child and file. So they show what the filter does for an old one.
        child = subprocess.Popen(["cat"], stdin=subprocess.PIPE).pid
        attempt("limit", lambda: resource.prlimit(child, resource.RLIMIT_NOFILE, (9, 9)))
        attempt("owner", lambda: fcntl.fcntl(1, fcntl.F_SETOWN, child))
        attempt("handle", lambda: os.pidfd_open(child))
        attempt("signal", lambda: os.kill(child, signal.SIGTERM))
        with open("file", "w") as file: file.write("text")
        attempt("empty", lambda: os.open("file", os.O_RDONLY | os.O_TRUNC))
        os.truncate("file", 0); os.chmod("file", 0)
        assert open("file").read() == "text"
        print(os.getuid(), os.getgroups(), "AWS_EC2_METADATA_DISABLED" in os.environ, open("/proc/self/status").read().split("CapEff:")[1].split()[0])
        """;

    private readonly string _outer = Directory.CreateTempSubdirectory("dr-confined-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, "--confine", "inside listen 65534")]
    [InlineData(0, "--confine-untrusted", "inside listen 65534")]
    [InlineData(4711, "--confine-untrusted", "inside listen 4711")]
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
                DOTNET_EnableDiagnostics=0 exec setpriv --reuid={user} --regid={user} --clear-groups {_outer}/dr/dr-restore {role} {_outer}/work /usr/bin '' '' /usr/bin/python3 -c "$0" {_outer} {(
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
    public async Task A_client_reaches_its_own_server_whichever_socket_it_names()
    {
        const string Client = """
            import socket, sys
            own = socket.socket(socket.AF_UNIX); own.connect(sys.argv[1]); own.send(b"x")
            try: socket.socket(); print("tcp")
            except PermissionError: pass
            """;
        using var server = Listen("server");
        using var other = Listen("other");
        File.SetUnixFileMode(_outer, (UnixFileMode)511);
        var client = new ConfinedClient(
            new(_outer, new([], []), TimeProvider.System),
            $"{_outer}/server",
            TimeProvider.System
        );

        var result = await client.RunAsync(["python3", "-c", Client, $"{_outer}/other"], null, Cancellation);

        Assert.Equal((0, "", ""), (result.ExitCode, result.Output, result.Error));
        Assert.Equal((true, false), (server.Poll(0, SelectMode.SelectRead), other.Poll(0, SelectMode.SelectRead)));

        Socket Listen(string name)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Bind(new UnixDomainSocketEndPoint($"{_outer}/{name}"));
            socket.Listen();
            File.SetUnixFileMode($"{_outer}/{name}", (UnixFileMode)511);
            return socket;
        }
    }

    [Fact]
    public async Task All_processes_end_with_the_input_even_if_they_start_a_session()
    {
        var folder = new ConfinedFolder(
            Directory.CreateDirectory($"{_outer}/work").FullName,
            new([], []),
            TimeProvider.System
        );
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

    [Theory]
    [InlineData("--confine", 0)]
    [InlineData("--confine-untrusted", ConfinedLauncher.Failed)]
    public async Task Without_Landlock_root_runs_only_installed_programs(string role, int exitCode)
    {
        // A filter that answers landlock_create_ruleset with ENOSYS.
        const string WithoutLandlock = """
            import ctypes, os, struct, sys
            code = ctypes.create_string_buffer(struct.pack("HBBI" * 4, 0x20, 0, 0, 0, 0x15, 0, 1, 444, 6, 0, 0, 0x50026, 6, 0, 0, 0x7FFF0000))
            assert ctypes.CDLL(None).prctl(22, 2, struct.pack("HP", 4, ctypes.addressof(code))) == 0
            os.execve(sys.argv[1], sys.argv[1:], {**os.environ, "DOTNET_EnableDiagnostics": "0"})
            """;
        File.SetUnixFileMode(_outer, (UnixFileMode)511);

        var result = await StockTools.RunAsync(
            "/usr/bin/python3",
            ["-c", WithoutLandlock, ConfinedLauncher.Program, role, _outer, "", "", "", "/usr/bin/touch", "ran"],
            cancellationToken: Cancellation
        );

        Assert.Equal((exitCode, exitCode == 0), (result.ExitCode, File.Exists($"{_outer}/ran")));
    }

    [Theory]
    [InlineData(1, "asm/unistd_64.h")]
    [InlineData(2, "asm-generic/unistd.h")]
    public async Task The_numbers_of_the_system_calls_are_those_of_the_kernel(int column, string header)
    {
        var calls = SystemCallFilter.ReadTable().ToList();
        await File.WriteAllLinesAsync($"{_outer}/calls.c", calls.Select(call => $"__NR_{call[0]}"), Cancellation);
        string[] ofArm64 = ["-D__ARCH_WANT_RENAMEAT", "-D__ARCH_WANT_NEW_STAT", "-D__ARCH_WANT_SET_GET_RLIMIT"];

        var expanded = await StockTools.RunAsync(
            "gcc",
            ["-E", "-P", .. ofArm64, "-include", header, $"{_outer}/calls.c"],
            cancellationToken: Cancellation
        );

        var numbers = expanded.Succeeded().Output.Trim().Split('\n').Select(word => word[0] == '_' ? "-" : word);
        Assert.Equal(numbers, calls.Select(call => call[column]));
    }

    public void Dispose() => Directory.Delete(_outer, recursive: true);
}
