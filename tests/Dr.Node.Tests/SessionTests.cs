using System.Diagnostics;
using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Processes;
using Dr.Node.Protocol;
using Dr.Node.Scratch;
using Dr.Testing.Servers;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

public sealed class SessionTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync() => _node = await StartAsync();

    [Theory]
    [InlineData("input ends")]
    [InlineData("heartbeat ends")]
    [InlineData("signal")]
    public async Task Without_Dr_the_program_is_killed_and_the_files_are_removed(string how)
    {
        var silence = how == "heartbeat ends" ? "5" : "600";
        using var process = Process.Start(
            new ProcessStartInfo(_node.Program.Command[0], [NodeCommands.Serve, silence])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        var script = "mkdir .dr-copy-$PPID; echo $$ >../program; exec sleep 600";
        NodeMessage[] requests =
        [
            new CreateWorkDirectory(_node.PathOf("volume/work.")),
            new ReserveSpace(null, _node.PathOf("volume"), Needed: 0) { IsNodeDisk = false },
            new RunProgram(["sh", "-c", script]) { Directory = _node.PathOf("volume") },
        ];
        await process.StandardInput.BaseStream.WriteAsync(
            requests.SelectMany(request => Frame.Of(request).ToBytes()).ToArray()
        );
        await _node.UntilAsync("test -s program");

        if (how == "input ends")
        {
            process.StandardInput.Close();
        }
        else if (how == "signal")
        {
            Signals.Send(process.Id, Signals.Terminate);
        }

        await process.WaitForExitAsync(Cancellation).WaitAsync(Waiting.WaitTimeout);
        Assert.Equal("", await _node.ShellAsync("ls -A volume"));
        await _node.ShellAsync("! kill -0 $(cat program)");
    }

    [Fact]
    public async Task What_a_login_prints_is_skipped_and_all_bytes_of_a_program_arrive()
    {
        var noisy = _node.Program with
        {
            Command = ["sh", "-c", "printf 'Welcome\\n\\0dr-\\n'; exec \"$@\"", "sh", .. _node.Program.Command],
        };
        var bytes = new byte[3 << 20];
        new Random(1).NextBytes(bytes);
        await using var session = noisy.Start(new SessionOptions());
        using var output = new MemoryStream();

        var request = new RunProgram(["sh", "-c", "cat; echo $WORD >&2; exit 7"])
        {
            Input = bytes,
            Variables = new Dictionary<string, string?> { ["WORD"] = "last" },
        };
        var result = await session.RunAsync(request, output, Cancellation);

        Assert.Equal(new HostResult(7, "", "last\n"), result);
        Assert.Equal(bytes, output.ToArray());
    }

    [Fact]
    public async Task A_conversation_gives_each_answer_and_then_the_reason_for_its_end()
    {
        await using var session = _node.Program.Start(new SessionOptions());
        var script = "read -r a; echo @end; read -r b; printf '%s\\n' $a '' $b @end; read -r c; echo $c >&2";
        await session.StartAsync(new RunProgram(["sh", "-c", script]), Cancellation);

        Assert.Empty(await session.ExchangeAsync("one", Cancellation));
        Assert.Equal(["one", "", "two"], await session.ExchangeAsync("two", Cancellation));
        var end = await Assert.ThrowsAsync<NodeException>(() => session.ExchangeAsync("broken", Cancellation));
        Assert.Equal("broken", end.Reason);
    }

    [Fact]
    public async Task A_session_is_refused_or_ended_if_the_disk_runs_low()
    {
        await _node.ShellAsync("mount -t tmpfs -o size=8m tmpfs volume; mkdir volume/.dr-copy-999999999");
        await using var session = _node.Program.Start(new SessionOptions());
        var space = new ReserveSpace(null, _node.PathOf("volume"), Needed: 5 << 20);

        Assert.Equal(FailureKind.NoSpace, await FailureOfAsync(session.RequestAsync(space, Cancellation)));
        var reserved = await session.RequestAsync(space with { Needed = 1 << 20 }, Cancellation);
        var filling = new RunProgram(["sh", "-c", $"head -c 6M /dev/zero >{reserved.Scratch}; exec sleep 600"])
        {
            Directory = _node.PathOf("volume"),
        };

        Assert.Equal(FailureKind.NoSpace, await FailureOfAsync(session.RunAsync(filling, null, Cancellation)));
        Assert.Equal("", await _node.ShellAsync("ls -A volume"));
    }

    [Theory]
    [InlineData(400, null, false, false, 200)]
    [InlineData(120, null, true, false, 100)]
    [InlineData(80, null, true, false, 40)]
    [InlineData(400, 30L, true, false, 370)]
    [InlineData(400, 300L, true, true, 400)]
    public void A_session_leaves_half_of_the_free_space_and_stays_clear_of_evictions(
        long free,
        long? limit,
        bool isNodeDisk,
        bool isMemory,
        long floor
    )
    {
        var request = new ReserveSpace(null, "/", 0) { Limit = limit, IsNodeDisk = isNodeDisk };

        Assert.Equal(floor, SpaceReservation.FloorOf(request, free, size: 600, isMemory));
    }

    [Fact]
    public async Task A_program_runs_beside_a_process_as_its_user_and_only_while_that_process_lives()
    {
        var name = $"srv{Environment.ProcessId}";
        await _node.ShellAsync(
            $"cp /bin/sleep {name}; chmod -R a+rX .; echo inside >volume/file; ln -s file volume/link"
        );
        NodeProcess process;
        await using (
            _node.Spawn($"cd volume; WORD=own exec setpriv --reuid=65534 --regid=65534 --groups=5 ../{name} 600")
        )
        {
            await _node.UntilAsync($"grep -qsx {name} /proc/[0-9]*/comm");
            process = Assert.Single(
                (await _node.Program.RequestAsync(new ListProcesses([name]), Cancellation)).Processes
            );

            var script = "echo $(id -u) $(id -G) $(cat file) $(grep NoNewPrivs /proc/self/status) ${HOME:-none}";
            var result = await _node.Program.RunAsync(
                new(["/bin/sh", "-c", script]) { Beside = process.Key },
                Cancellation
            );
            var environment = await _node.Program.RequestAsync(new ReadEnvironment(process.Key), Cancellation);

            Assert.Equal("65534 65534 5 inside NoNewPrivs: 1 none\n", result.Output);
            Assert.Equal("own", environment.Variables["WORD"]);
            Assert.Equal(["inside", ""], [await ReadAsync("file"), await ReadAsync("link")]);
            var reused = new RunProgram(["/bin/true"]) { Beside = process.Key with { Started = 1 } };
            Assert.Equal(FailureKind.ProcessEnded, await FailureOfAsync(_node.Program.RunAsync(reused, Cancellation)));
        }

        async Task<string> ReadAsync(string file)
        {
            var request = new ReadProcessFile(process.Key, $"{process.Directory}/{file}", 6);
            return Encoding.ASCII.GetString((await _node.Program.RequestAsync(request, Cancellation)).Bytes);
        }
    }

    [Fact]
    public async Task No_program_runs_as_root_in_a_container()
    {
        var name = $"root{Environment.ProcessId}";
        await _node.ShellAsync($"cp {_node.Program.Command[0]} volume/{name}");
        await using var server = _node.Spawn($"sleep 600 | chroot volume /{name} serve 600");
        await _node.UntilAsync($"grep -qsx {name} /proc/[0-9]*/comm");
        var process = Assert.Single(
            (await _node.Program.RequestAsync(new ListProcesses([name]), Cancellation)).Processes
        );

        var request = _node.Program.RunAsync(new([$"/{name}", "version"]) { Beside = process.Key }, Cancellation);

        Assert.Equal(FailureKind.RootInContainer, await FailureOfAsync(request));
    }

    [Fact]
    public void In_a_user_namespace_a_program_gets_the_numbers_that_its_server_has_there()
    {
        const string Map = "0 900 200\n";
        var identity = ProcessIdentity.Parse("Uid:\t1\t999\t1\t1\nGid:\t2\t998\t2\t2\nGroups:\t5 6 \n") with
        {
            Maps = (Map, Map),
        };

        Assert.Equal(["--setuid=99", "--setgid=98"], identity.SetprivOptions.Concat(identity.NsenterOptions));
    }

    [Fact]
    public async Task A_damaged_program_is_sent_again_and_those_of_other_builds_are_removed_after_a_week()
    {
        var path = _node.Program.Command[0];
        await _node.ShellAsync(
            $"echo x >>{path}; touch -d '9 days ago' {path} node/dr-node.old; touch node/dr-node.recent"
        );

        await NodeProgram.InstallAsync(_node.Program.Host, _node.PathOf("node"), Cancellation);

        await using var built = NodeProgram.Open("x86_64")!;
        Assert.Equal(built.Length, new FileInfo(path).Length);
        Assert.Equal($"{Path.GetFileName(path)} dr-node.recent", await _node.ShellAsync("ls node | xargs"));
    }

    [Fact]
    public async Task A_sent_program_runs_although_a_descriptor_of_its_transfer_is_still_open()
    {
        var folder = _node.PathOf("sent");
        await using var content = new InheritedTransfer("#!/bin/sh\n"u8.ToArray(), folder);
        var program = new SentProgram("program", _ => content) { MissingHint = _ => "" };

        var path = await program.InstallAsync(_node.Program.Host, folder, Cancellation);

        Assert.NotNull(content.Holder);
        Assert.Equal("ran", await _node.ShellAsync($"{path} && echo ran; kill {content.Holder}"));
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    /// <summary>Gives another process a descriptor of the file that it is copied to, as a concurrent fork does.</summary>
    private sealed class InheritedTransfer(byte[] content, string folder) : MemoryStream(content)
    {
        public string? Holder { get; private set; }

        public override async Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken)
        {
            var hold = HostCommand.Shell(
                """exec 3>>"$1"; sleep 600 </dev/null >/dev/null 2>&1 & echo $!""",
                Directory.GetFiles(folder).Single()
            );
            Holder = (await new LocalHost("node", TimeProvider.System).RunAsync(hold, cancellationToken)).Output.Trim();
            await base.CopyToAsync(destination, bufferSize, cancellationToken);
        }
    }
}
