using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

/// <summary>The order of hooks. A script takes the place of the runtime's client; <c>DockerHookTests</c> has a real one.</summary>
public sealed class HookTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await StartAsync();
        await _node.ShellAsync(
            """mkdir bin; printf '#!/bin/sh\ncd %s; shift 2; exec "$@"\n' "$PWD" >bin/crictl; chmod +x bin/crictl"""
        );
        _node.Program = _node.Program with
        {
            Command = ["env", $"PATH={_node.PathOf("bin")}:/usr/bin", .. _node.Program.Command],
        };
    }

    [Fact]
    public async Task A_hook_that_outlasts_its_time_limit_is_not_overtaken_by_the_second()
    {
        await using var session = _node.Program.Start(new SessionOptions());
        await session.RequestAsync(new DeferHook(HookOf("echo resumed >>log")), Cancellation);

        var slow = HookOf("trap '' TERM; exec >&- 2>&-; sleep 9; echo paused >>log") with
        {
            Timeout = TimeSpan.FromSeconds(2),
        };
        var first = await session.RunAsync(new RunHook(slow), null, Cancellation);
        await session.RunAsync(new RunDeferredHook(), null, Cancellation);

        Assert.Equal(124, first.ExitCode);
        Assert.Equal("paused resumed", await _node.ShellAsync("xargs <log"));
    }

    [Theory]
    [InlineData("touch ran", true)]
    [InlineData("touch ran; false", false)]
    public async Task The_end_of_a_session_runs_the_deferred_hook_and_shows_its_result(string script, bool isClean)
    {
        var session = _node.Program.Start(new SessionOptions());
        await session.RequestAsync(new DeferHook(HookOf(script)), Cancellation);

        await session.DisposeAsync();

        await _node.ShellAsync("test -e ran");
        Assert.Equal(isClean, session.HasEndedCleanly);
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private static Hook HookOf(string script) => new("cri-o://1", ["sh", "-c", script], TimeSpan.FromMinutes(1));
}
