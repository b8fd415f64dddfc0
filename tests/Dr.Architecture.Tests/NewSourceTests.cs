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

    public NewSourceTests()
    {
        _fixture.Write("notes.txt", "hello");
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            "notes: {file: notes.txt}\n    proof: {parts: [notes], binaries: {editor: editor}}"
        );
    }

    [Fact]
    public async Task A_new_source_is_configured_checked_backed_up_proven_restored_and_reported()
    {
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

    [Fact]
    public async Task Its_items_have_a_history_and_are_restored_by_name()
    {
        var first = (await SucceedsAsync(ServiceProgram.RunAsync, "backup production --json")).Json["id"];
        // Ids of the same second have no order.
        _fixture.Clock = new Later();
        _fixture.Write("notes.txt", "hello again");
        await SucceedsAsync(ServiceProgram.RunAsync, "backup production");

        var history = await SucceedsAsync(RestoreProgram.RunAsync, "history --json");
        var plan = await SucceedsAsync(RestoreProgram.RunAsync, "restore notes:today --dry-run");
        await SucceedsAsync(RestoreProgram.RunAsync, "restore notes:today --as copy --yes");
        await SucceedsAsync(
            RestoreProgram.RunAsync,
            $"restore notes:today {history.Json["entries"]![0]!["before"]} --yes"
        );

        var entry = Assert.Single(history.Json["entries"]!.AsArray())!;
        var change = Assert.Single(entry["changes"]!.AsArray())!;
        Assert.Equal(
            $"notes:today changed --from {first}",
            $"{change["part"]}:{change["name"]} {change["change"]} {entry["before"]}"
        );
        Assert.Matches("(?m)^holds +11 bytes of notes", plan.Out);
        Assert.Equal(("hello", "hello again"), (Read("notes.txt"), Read("notes.txt.copy")));
    }

    [Fact]
    public async Task Another_machine_takes_its_run_over_with_its_own_path()
    {
        const string Hosts =
            "cluster: production\nhosts: [{name: a, address: 127.0.0.1, kind: local, directory: a, roles: [worker]}]\n";
        _fixture.Write("first.yaml", Hosts + "notes: {file: missing/restored.txt}");
        _fixture.Write("second.yaml", Hosts + "notes: {file: restored.txt}");
        await SucceedsAsync(ServiceProgram.RunAsync, "backup production");
        var failed = await _fixture.RunAsync(
            RestoreProgram.RunAsync,
            "run latest --inventory first.yaml --yes".Split(' ')
        );
        Assert.True(failed.ExitCode == 1, $"{failed}");

        // The first machine is lost, and its heartbeat has ended.
        Directory.Delete(_fixture.PathOf("state/runs"), recursive: true);
        var copy = Assert.Single(Directory.GetFiles(_fixture.PathOf("a/.dr"), "*.copy"));
        File.SetLastWriteTimeUtc(copy, DateTime.UtcNow.AddHours(-1));
        await SucceedsAsync(
            RestoreProgram.RunAsync,
            $"resume {Path.GetFileNameWithoutExtension(copy)} --inventory second.yaml"
        );

        Assert.Equal("hello", Read("restored.txt"));
    }

    [Fact]
    public async Task Tools_lists_its_program()
    {
        var missing = await _fixture.RunAsync(ServiceProgram.RunAsync, "tools");
        Directory.CreateDirectory(_fixture.PathOf("editor"));
        _fixture.Write("editor/ed", "");
        var found = await SucceedsAsync(ServiceProgram.RunAsync, "tools --json");

        Assert.Equal(3, missing.ExitCode);
        Assert.Contains("hint: ed: install ed", missing.Out, StringComparison.Ordinal);
        Assert.Equal(_fixture.PathOf("editor/ed"), (string?)Assert.Single(found.Json["programs"]!.AsArray())!["path"]);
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

    private string Read(string name) => File.ReadAllText(_fixture.PathOf(name));

    private sealed class Later : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(1);
    }
}
