using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;
using Xunit;

namespace Dr.Testing.Conformance;

/// <summary>The contract of <see cref="IHostServices"/>.</summary>
public abstract class HostServicesConformance
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A host, and an absolute path of a folder on it that only this test uses.</summary>
    protected abstract (IHost Host, string Folder) Target { get; }

    private IHostServices Services => Target.Host.Services;

    [Fact]
    public async Task A_service_outlives_the_command_that_started_it_and_exits_when_stopped()
    {
        var service = Service("echo \"up $GREETING $$ 100%\"; exec sleep 1000") with
        {
            Environment = new Dictionary<string, string> { ["GREETING"] = "a \"b\"" },
        };
        await Services.StartAsync(service, Cancellation);
        await AwaitLogAsync(service, "up a \"b\" ");
        var first = await Services.LogEndAsync(service, 10, Cancellation);
        await Services.StartAsync(service, Cancellation);

        Assert.Equal(ServiceState.Running, await Services.StateAsync(service, Cancellation));
        Assert.EndsWith(" 100%\n", first, StringComparison.Ordinal);
        Assert.Equal(first, await Services.LogEndAsync(service, 10, Cancellation));

        await Services.StopAsync(service, Cancellation);
        await Services.StopAsync(service, Cancellation);
        Assert.Equal(ServiceState.Stopped, await Services.StateAsync(service, Cancellation));
    }

    [Fact]
    public async Task A_service_that_exits_is_not_running_and_its_log_is_kept()
    {
        var service = Service("echo no such luck >&2; exit 1", "unlucky");
        await Services.StartAsync(service, Cancellation);

        await Waiting.UntilAsync(
            "the service has ended",
            Waiting.WaitTimeout,
            async token => await Services.StateAsync(service, token) != ServiceState.Running,
            Cancellation
        );
        await AwaitLogAsync(service, "no such luck\n");
        await Services.StopAsync(service, Cancellation);
    }

    [Fact]
    public async Task A_service_that_was_never_started_is_stopped_and_has_an_empty_log()
    {
        var service = Service("true", "never");

        await Services.StopAsync(service, Cancellation);

        Assert.Equal(ServiceState.Stopped, await Services.StateAsync(service, Cancellation));
        Assert.Empty(await Services.LogEndAsync(service, 1, Cancellation));
    }

    [Fact]
    public async Task A_missing_program_is_not_started()
    {
        var service = Service("") with { Arguments = ["/no/such/program"] };

        var error = await Assert.ThrowsAsync<HostException>(() => Services.StartAsync(service, Cancellation));

        Assert.Contains("/no/such/program", error.Message, StringComparison.Ordinal);
    }

    private ServiceDefinition Service(string script, string name = "service") =>
        new($"dr-test-{name}", $"{Target.Folder}/services", ["/bin/sh", "-c", script]);

    private Task AwaitLogAsync(ServiceDefinition service, string text) =>
        Waiting.UntilAsync(
            $"the service says {text}",
            Waiting.WaitTimeout,
            async token => (await Services.LogEndAsync(service, 10, token)).Contains(text, StringComparison.Ordinal),
            Cancellation
        );
}
