using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Restore;
using Dr.Service;
using Dr.Testing.CommandLine;

namespace Dr.Architecture.Tests;

/// <summary>A source that the product does not know works in both programs once it is registered.</summary>
public sealed class NewSourceTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("new-source")
    {
        Clock = TimeProvider.System,
        Modules = [.. SourceModules.BuiltIn, new NotesModule()],
    };

    [Fact]
    public async Task A_new_source_is_configured_checked_backed_up_proven_restored_and_reported()
    {
        _fixture.Write("notes.txt", "hello");
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            "notes: {file: notes.txt}\n    proof: {parts: [notes], binaries: {editor: /opt/editor}}"
        );
        _fixture.Write("inventory.yaml", "cluster: production\nnotes: {file: restored.txt}\n");

        var check = await SucceedsAsync(ServiceProgram.RunAsync, "check");
        await SucceedsAsync(ServiceProgram.RunAsync, "backup production");
        await SucceedsAsync(ServiceProgram.RunAsync, "prove production");
        var preflight = await SucceedsAsync(RestoreProgram.RunAsync, "preflight --inventory inventory.yaml --json");
        var restored = await SucceedsAsync(
            RestoreProgram.RunAsync,
            "run latest-proven --inventory inventory.yaml --only notes --yes --json"
        );
        File.Delete(_fixture.PathOf("restored.txt"));
        var resumed = await SucceedsAsync(RestoreProgram.RunAsync, $"resume {restored.Json["run"]}");

        Assert.Matches("(?m)^ok +notes .*5 bytes", check.Out);
        Assert.False((bool)preflight.Json["notes"]!["exists"]!);
        Assert.Empty(preflight.Json["hosts"]!.AsArray());
        Assert.Equal(5, (int)restored.Json["notes"]!["bytes"]!);
        Assert.Matches("(?m)^notes +5 bytes written", resumed.Out);
        Assert.Equal(
            "hello",
            await File.ReadAllTextAsync(_fixture.PathOf("restored.txt"), TestContext.Current.CancellationToken)
        );
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<ProgramRun> SucceedsAsync(
        Func<IReadOnlyList<string>, ProgramEnvironment, Task<int>> program,
        string line
    )
    {
        var run = await _fixture.RunAsync(program, line.Split(' '));
        Assert.True(run.ExitCode == 0, $"{line}: {run}");
        return run;
    }
}
