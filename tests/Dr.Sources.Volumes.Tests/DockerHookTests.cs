using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The hooks run in a real Docker container. The test writes the pod's status, as a kubelet with cri-dockerd would.</summary>
[Slow]
public sealed class DockerHookTests(SharedApiServer servers) : IAsyncLifetime
{
    private readonly WatchedRestic _restic = new();
    private VolumeFixture _lab = null!;
    private NamedContainer _container = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers, _restic.Folder);
        await _lab.AddAsync("data");
        await _lab.UseAsync("data");
        _container = await NamedContainer.CreateAsync(
            $"dr-hooks-{Environment.ProcessId}-{_lab.Space}",
            ["--network=none", "--env=WORD=inside", $"--volume={_lab.PathOf("data")}:/volume"],
            "exec sleep infinity",
            VolumeFixture.Cancellation
        );
        await _lab.ShellAsync($"docker start {_container.Name}");
        var id = await _container.InspectAsync("{{.Id}}", VolumeFixture.Cancellation);
        await _lab.KubectlAsync(
            $$$$"""-n {{{{_lab.Space}}}} patch pod user --subresource=status --type=merge -p {"status":{"phase":"Running","containerStatuses":[{"name":"main","containerID":"docker://{{{{id}}}}","state":{"running":{}}}]}}"""
        );
    }

    [Fact]
    public async Task The_snapshot_has_what_the_first_command_wrote_and_the_second_removed()
    {
        Hook("""before: [sh, -c, 'echo "$WORD $0" >/volume/dump', "it's"], after: [rm, /volume/dump]""");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        Assert.Equal("inside it's", await _lab.ShellAsync($"cat {restored}/dump"));
        Assert.Equal("random", await _lab.ShellAsync("ls data"));
    }

    [Theory]
    [InlineData("before: [sh, -c, 'exit 7']", "exit code 7")]
    [InlineData("before: [sleep, '600'], timeout: 10s", "exit code 124")]
    public async Task If_the_first_command_fails_nothing_is_copied_and_the_second_runs(string before, string reason)
    {
        Hook($"{before}, after: [touch, /volume/resumed]");

        var run = await _lab.RunAsync(1, "dr-service backup production --json");

        Assert.Contains(reason, run.Out, StringComparison.Ordinal);
        Assert.Equal("", await _lab.ShellAsync($"find {_lab.Stored} -path '*/snapshots/*'"));
        await _lab.ShellAsync("test -e data/resumed");
    }

    [Theory]
    [InlineData("TERM", false)]
    [InlineData("KILL", true)]
    public async Task A_copy_that_ends_early_is_critical_unless_the_second_command_ran(string signal, bool isCritical)
    {
        Hook("before: [touch, /volume/paused], after: [rm, /volume/paused]");
        _restic.BeforeBackup($"kill -{signal} $PPID; exit 1");

        var run = await _lab.RunAsync(isCritical ? 3 : 1, "dr-service backup production --json");

        Assert.Equal(isCritical, run.Out.Contains("volumes.hook-failed", StringComparison.Ordinal));
        Assert.Equal(isCritical, File.Exists(_lab.PathOf("data/paused")));
    }

    [Fact]
    public async Task A_container_that_has_stopped_fails_both_commands()
    {
        Hook("before: [sync], after: [sync]");
        await _lab.ShellAsync($"docker kill {_container.Name}; docker wait {_container.Name}");

        var run = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal(
            [$"volumes.hook-failed {_lab.Space}/data", $"volumes.not-captured {_lab.Space}/data"],
            VolumeFixture.Codes(run.Json).Order(StringComparer.Ordinal)
        );
        Assert.Contains("is not running", run.Out, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _container.DisposeAsync();
        _lab.Dispose();
        _restic.Dispose();
    }

    private void Hook(string members) => _lab.Configure($"hooks: [{{claim: data, {members}}}]");
}
