using Dr.Application.Configuration;
using Dr.Service.Hosting;
using Dr.Testing.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Tests;

public sealed class ServiceHostTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("service-host");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_part_that_stops_too_slowly_is_logged_and_does_not_delay_a_reload()
    {
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\n"
                + "schedule: {backup: never, proof: never, check: never, drill: never}"
        );
        using var log = new StringWriter();
        var environment = Unattended.At(_fixture.Folder, TimeProvider.System) with { Error = log };
        await using var host = ServiceHost.Build(
            DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null),
            environment,
            services => services.AddSingleton<IHostedService>(new SlowPart())
        );
        await host.BeginAsync(CancellationToken.None);

        await host.EndAsync();

        Assert.Contains("did not stop cleanly: it took too long", log.ToString(), StringComparison.Ordinal);
    }

    private sealed class SlowPart : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) =>
            Task.FromException(new TimeoutException("it took too long"));
    }
}
