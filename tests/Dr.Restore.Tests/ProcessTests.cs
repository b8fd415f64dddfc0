using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>Behaviour that needs a separate process: signals, resource limits, and shell completion.</summary>
public sealed class ProcessTests : IDisposable
{
    // why: every write to a closed terminal fails, which a pipe cannot simulate
    private const string ClosingTerminal = """
        import os, pty, sys
        program, terminal = pty.fork()
        if program == 0:
            os.execv(sys.argv[1], sys.argv[1:])
        sys.stdin.readline()
        os.close(terminal)
        sys.exit(os.waitstatus_to_exitcode(os.waitpid(program, 0)[1]))
        """;

    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "dr-restore");
    private readonly ProgramFixture _fixture = new("restore-process");

    [Theory]
    [InlineData(Signals.Interrupt)]
    [InlineData(Signals.Terminate)]
    public async Task A_signal_ends_a_command_cleanly_with_130(int signal)
    {
        using var silent = SilentStore();
        using var process = Start(s_program, "list");

        // why: once it has connected it waits for an answer that never comes
        using var connection = await silent.AcceptTcpClientAsync();
        Signals.Send(process.Id, signal);
        var error = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.StartsWith("error: cancelled", error, StringComparison.Ordinal);
        Assert.Equal(130, process.ExitCode);
    }

    [Fact]
    public async Task A_closed_terminal_ends_a_command_cleanly()
    {
        using var silent = SilentStore();
        using var process = Start(StockTools.Python, "-c", ClosingTerminal, s_program, "verify", "latest", "--json");

        using var connection = await silent.AcceptTcpClientAsync();
        await process.StandardInput.WriteLineAsync();
        await process.WaitForExitAsync().WaitAsync(Waiting.WaitTimeout);

        Assert.Equal(130, process.ExitCode);
    }

    [Fact]
    public async Task A_crash_leaves_no_keys_on_the_disk()
    {
        using var silent = SilentStore();
        using var process = Start(s_program, "list");
        using var connection = await silent.AcceptTcpClientAsync();

        var limits = await File.ReadAllTextAsync($"/proc/{process.Id}/limits");
        process.Kill();

        // some machines have a limit of zero
        Assert.Matches("(?m)^Max core file size +[01] +[01] ", limits);
    }

    [Fact]
    public async Task A_command_fails_if_its_result_cannot_be_written()
    {
        using var process = Start("/bin/sh", "-c", "exec \"$0\" list --json >/dev/full", s_program);
        var error = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.StartsWith("error: a disk of this machine is full", error, StringComparison.Ordinal);
        Assert.Equal(1, process.ExitCode);
    }

    [Theory]
    [InlineData("explain etcd.alarm >&-", 1, "error: cannot print the result: standard output is closed")]
    [InlineData("explain etcd.alarm --json >&-", 1, "error: cannot print the result: standard output is closed")]
    [InlineData("explain xyzzy 2>&-", 2, "")]
    public async Task A_closed_output_does_not_abort_the_process(string arguments, int exitCode, string message)
    {
        using var process = Start("/bin/sh", "-c", $"exec \"$0\" {arguments}", s_program);
        var error = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.Equal((exitCode, message), (process.ExitCode, error.Split('\n')[0]));
    }

    [Theory]
    [InlineData("dr-restore ver", "verify")]
    [InlineData("dr-restore verify --de", "--depth")]
    [InlineData("dr-restore verify latest --depth op", "opened")]
    [InlineData("dr-restore list --cluster pro", "production")]
    [InlineData("dr-restore show la", "latest-proven")]
    public async Task Completion_suggests_what_can_follow(string typed, string expected) =>
        Assert.Contains(expected, await SuggestAsync(typed));

    [Fact]
    public async Task Completion_suggests_the_point_ids_of_a_file_store()
    {
        var point = await _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1])));

        Assert.Contains($"{point.Id}", await SuggestAsync("dr-restore show 2026"));
    }

    [Theory]
    [InlineData("bash", "bash", "-n")]
    [InlineData("zsh", "grep", "compdef")]
    [InlineData("fish", "grep", "complete -f -c dr-restore")]
    public async Task The_completion_scripts_are_valid_in_their_shells(string shell, string tool, string argument)
    {
        var run = await _fixture.RunAsync(RestoreProgram.RunAsync, "completion", shell);
        _fixture.Write("script", run.Out);

        (await StockTools.RunAsync(tool, [argument, _fixture.PathOf("script")])).Succeeded();
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>A store that never responds, so that a command which queries it runs until it is stopped.</summary>
    private TcpListener SilentStore()
    {
        var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        _fixture.Reconfigure(
            "  file:\n    directory: store\n",
            $"  s3:\n    bucket: points\n    endpoint: http://{silent.LocalEndpoint}\n    pathStyle: true\n"
        );
        return silent;
    }

    private async Task<string[]> SuggestAsync(string typed)
    {
        using var process = Start(s_program, $"[suggest:{typed.Length}]", typed);
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private Process Start(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            WorkingDirectory = _fixture.Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["AWS_ACCESS_KEY_ID"] = "test";
        start.Environment["AWS_SECRET_ACCESS_KEY"] = "test";
        start.Environment["TERM"] = "xterm";
        start.Environment.Remove("DR_CONFIG");
        return Process.Start(start)!;
    }
}
