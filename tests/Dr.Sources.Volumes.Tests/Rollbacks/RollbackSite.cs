using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

/// <summary>An application with one claim, and the commands that roll it back.</summary>
public abstract class RollbackSite(SharedApiServer servers) : IAsyncLifetime
{
    private protected ScriptedApplication App { get; } = new();

    private protected VolumeFixture Fixture { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        App.Lab = Fixture = await VolumeFixture.StartAsync(servers, modules: [App]);
        await Fixture.AddAsync("data");
        await Fixture.ShellAsync("echo good >data/text");
    }

    public ValueTask DisposeAsync()
    {
        Fixture.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    private protected Task<ProgramRun> RollBackAsync(int exitCode) =>
        Fixture.RunAsync(exitCode, "dr-restore run latest --inventory inventory.yaml --yes");

    private protected Task<ProgramRun> ResumeAsync(int exitCode) =>
        Fixture.RunAsync(exitCode, $"dr-restore resume {App.Run}");

    private protected Task<ProgramRun> UndoAsync(int exitCode)
    {
        App.Undoes = App.Run;
        App.Stop = () => Task.CompletedTask;
        return RollBackAsync(exitCode);
    }

    private protected async Task AssertRefusedAsync(int exitCode, string reason) =>
        Assert.Contains(reason, (await RollBackAsync(exitCode)).Error, StringComparison.Ordinal);

    private protected async Task<string> NewestAsync(string claim) =>
        (await Fixture.RunAsync(0, $"dr-restore get latest volumes:{Fixture.Space}/{claim}/text --at now")).Out.Trim();
}
