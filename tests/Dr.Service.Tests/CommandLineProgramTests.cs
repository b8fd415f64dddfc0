using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests;

/// <summary>What both programs do with every outcome of a command.</summary>
public sealed class CommandLineProgramTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("command-line");

    [Fact]
    public async Task An_unexpected_exception_fails_with_its_type_and_shows_its_stack_only_on_demand()
    {
        var plain = await RunAsync(() => throw new InvalidOperationException("the moon is full"));
        _fixture.Variables["DR_DEBUG"] = "1";
        var debug = await RunAsync(() => throw new InvalidOperationException("the moon is full"));

        Assert.Equal((1, 1), (plain.ExitCode, debug.ExitCode));
        Assert.Contains(
            "unexpected InvalidOperationException: the moon is full",
            plain.Error,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("   at ", plain.Error, StringComparison.Ordinal);
        Assert.Contains("   at ", debug.Error, StringComparison.Ordinal);
    }

    public static TheoryData<ErrorCode> Codes => [.. Enum.GetValues<ErrorCode>()];

    [Theory]
    [MemberData(nameof(Codes))]
    public async Task Every_error_ends_the_process_with_its_code_whether_thrown_or_returned(ErrorCode code)
    {
        var thrown = await RunAsync(() => throw new DrException(code, "cannot", "do this"));
        var returned = await RunAsync(() => code);

        Assert.Equal(((int)code, (int)code), (thrown.ExitCode, returned.ExitCode));
        Assert.Equal("error: cannot\nhint: do this\n", thrown.Error);
        Assert.Equal(0, (await RunAsync(() => null)).ExitCode);
    }

    [Fact]
    public async Task Without_arguments_a_program_shows_its_help()
    {
        var run = await RunAsync("dr-test", () => null);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains("Ends as it is told.", run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dr-service", "list", "`dr-restore` lists")]
    [InlineData("dr-restore", "backup", "`dr-service` creates")]
    public async Task A_command_of_the_other_program_points_to_that_program(string program, string command, string hint)
    {
        var run = await RunAsync(program, () => null, command);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(hint, run.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _fixture.Dispose();

    private Task<ProgramRun> RunAsync(Func<ErrorCode?> outcome) => RunAsync("dr-test", outcome, "outcome");

    private Task<ProgramRun> RunAsync(string program, Func<ErrorCode?> outcome, params string[] arguments) =>
        _fixture.RunAsync(
            (words, environment) =>
                CommandLineProgram.RunAsync(
                    program,
                    "A program for this test.",
                    [new("Commands", [new Outcome(environment, outcome)])],
                    words,
                    environment
                ),
            arguments
        );

    private sealed class Outcome(ProgramEnvironment environment, Func<ErrorCode?> outcome)
        : DrCommand(environment, "outcome", "Ends as it is told.")
    {
        public override IReadOnlyList<Example> Examples => [];

        protected override Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken) =>
            Task.FromResult(outcome());
    }
}
