using Dr.Errors;
using Dr.Testing.CommandLine;

namespace Dr.Restore.Tests;

public sealed class HelpTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("restore-help");

    public static TheoryData<string> Commands =>
        [
            "status",
            "list",
            "show",
            "ls",
            "get",
            "sql",
            "diff",
            "history",
            "restore",
            "rollback",
            "verify",
            "fetch",
            "inventory",
            "preflight",
            "plan",
            "run",
            "replace",
            "resume",
            "drill",
            "explain",
            "completion",
        ];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Help_of_every_command_has_examples_and_every_exit_code(string command)
    {
        var run = await RunAsync(command, "--help");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains($"dr-restore {command}", run.Out[run.Out.IndexOf("Examples:", StringComparison.Ordinal)..]);
        Assert.All(
            Enum.GetValues<ErrorCode>(),
            code => Assert.Matches($@"(?m)^  {(int)code} +\S", run.Out[run.Out.IndexOf("Exit codes:")..])
        );
        Assert.Contains("--json", run.Out, StringComparison.Ordinal);
        Assert.Contains("--config", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_program_offers_these_commands_and_no_others()
    {
        var run = await RunAsync("--help");

        Assert.Equal(0, run.ExitCode);
        var offered = run.Out.Split("Options:")[0].Split('\n').Where(line => line is [' ', ' ', not ' ', ..]);
        Assert.Equal(Commands.Select(row => row.Data).Order(), offered.Select(line => line.Split(' ')[2]).Order());
    }

    public void Dispose() => _fixture.Dispose();

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(RestoreProgram.RunAsync, arguments);
}
