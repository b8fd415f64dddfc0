using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs random histories; see docs/design/histories.md.</summary>
[Slow]
public sealed class HistoryTests
{
    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, 5)];

    [Fact]
    public Task A_short_history_keeps_the_invariants() => RunAsync(seed: 1, operations: 12);

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task A_history_keeps_the_invariants(int seed) => RunAsync(seed, operations: 40);

    internal static async Task RunAsync(string expected, params string[] arguments)
    {
        using var folder = TestFolder.Create("history");
        File.CreateSymbolicLink(folder.File("dr-service"), ProgramCall.Service);
        File.CreateSymbolicLink(folder.File("dr-restore"), ProgramCall.Restore);
        var call = new ProgramCall(Path.Combine(Lab.Root, "tests/Dr.Histories/run"), folder.Path, arguments)
        {
            Environment = new Dictionary<string, string> { ["DR_PROGRAMS"] = folder.Path },
        };

        var result = await call.RunAsync(TestContext.Current.CancellationToken);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        Assert.Equal(expected, result.Output.Trim());
    }

    internal static Task RunAsync(int seed, int operations) =>
        RunAsync($"seed {seed}: {operations} operations passed", $"{seed}", $"{operations}");
}
