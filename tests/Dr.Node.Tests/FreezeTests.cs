using System.Security.Cryptography;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

/// <summary>A cgroup of the test's own, with one process, is the container.</summary>
public sealed class FreezeTests : IAsyncLifetime
{
    private static readonly bool s_isVersion1 = Directory.Exists("/sys/fs/cgroup/freezer");

    private readonly string _id = RandomNumberGenerator.GetHexString(64, lowercase: true);
    private NodeFixture _node = null!;
    private IAsyncDisposable _process = null!;

    private string Group => $"/sys/fs/cgroup{(s_isVersion1 ? "/freezer" : "")}/dr-test-{_id}.scope";

    private string IsFrozen => $"grep -qxE 'FROZEN|1' {Group}/{(s_isVersion1 ? "freezer.state" : "cgroup.freeze")}";

    public async ValueTask InitializeAsync()
    {
        _node = await StartAsync();
        await _node.ShellAsync($"mkdir {Group}");
        _process = _node.Spawn($"echo $$ >{Group}/cgroup.procs; exec sleep 600");
        await _node.UntilAsync($"grep -q . {Group}/cgroup.procs");
    }

    [Fact]
    public async Task A_container_is_frozen_until_it_is_thawed_and_not_twice()
    {
        await using var session = await FreezeAsync(TimeSpan.FromMinutes(10));
        await _node.ShellAsync(IsFrozen);

        await FailureOfAsync(
            _node.Program.RequestAsync(new FreezeContainers([_id], TimeSpan.FromMinutes(1), _id), Cancellation)
        );
        await _node.ShellAsync(IsFrozen);

        await session.RequestAsync(new ThawContainers(), Cancellation);
        await _node.ShellAsync($"! {IsFrozen}");
    }

    [Fact]
    public async Task After_its_time_limit_it_is_thawed_and_Dr_learns_that()
    {
        await using var session = await FreezeAsync(TimeSpan.FromSeconds(2));

        await _node.UntilAsync($"! {IsFrozen}");

        Assert.Equal(
            FailureKind.Thawed,
            await FailureOfAsync(session.RequestAsync(new ThawContainers(), Cancellation))
        );
    }

    [Fact]
    public async Task It_is_thawed_if_the_session_is_killed()
    {
        await using var session = await FreezeAsync(TimeSpan.FromMinutes(10));
        var process = await session.RunAsync(new RunProgram(["sh", "-c", "echo $PPID"]), null, Cancellation);

        await _node.ShellAsync($"{IsFrozen}; kill -KILL {process.Output}");

        await _node.UntilAsync($"! {IsFrozen}");
        Assert.Empty(await TakeAbandonedAsync(_id));
    }

    [Fact]
    public async Task If_its_guard_is_killed_too_the_next_session_thaws_it_and_its_owner_learns_that_once()
    {
        await using var session = await FreezeAsync(TimeSpan.FromMinutes(10));
        var process = (await session.RunAsync(new RunProgram(["sh", "-c", "echo $PPID"]), null, Cancellation)).Output;
        await _node.ShellAsync($"kill -KILL $(pgrep -P {process.Trim()}); kill -KILL {process}");
        await _node.UntilAsync($"test ! -e /proc/{process.Trim()}/exe");

        Assert.Empty(await TakeAbandonedAsync("other"));

        await _node.ShellAsync($"! {IsFrozen}");
        Assert.Single(await TakeAbandonedAsync(_id));
        Assert.Empty(await TakeAbandonedAsync(_id));
    }

    public async ValueTask DisposeAsync()
    {
        await _node.ShellAsync(s_isVersion1 ? $"echo THAWED >{Group}/freezer.state" : $"echo 0 >{Group}/cgroup.freeze");
        await _process.DisposeAsync();
        await _node.UntilAsync($"rmdir {Group}");
        await _node.DisposeAsync();
    }

    private async Task<IReadOnlyList<DateTimeOffset>> TakeAbandonedAsync(string owner) =>
        (await _node.Program.RequestAsync(new TakeAbandonedFreezes(owner), Cancellation)).Times;

    private async Task<NodeSession> FreezeAsync(TimeSpan limit)
    {
        var session = _node.Program.Start(new SessionOptions());
        await session.RequestAsync(new FreezeContainers([_id], limit, _id), Cancellation);
        return session;
    }
}
