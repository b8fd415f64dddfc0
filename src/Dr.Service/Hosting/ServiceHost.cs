using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Copying;
using Dr.Service.Execution;
using Dr.Service.Following;
using Dr.Service.Logging;
using Dr.Service.Proving;
using Dr.Service.Pruning;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Telemetry;
using Dr.Service.Watching;
using Dr.Service.WebServer;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Hosting;

/// <summary>Builds the long-running host. Each feature registers its own services.</summary>
internal static class ServiceHost
{
    // By default the framework watches the working directory recursively for a settings file. Under systemd that is the whole file system.
    private static readonly WebApplicationOptions s_ownFolderOnly = new()
    {
        ContentRootPath = AppContext.BaseDirectory,
        Args = ["--hostBuilder:reloadConfigOnChange=false"],
    };

    /// <param name="change">Overrides service registrations, for tests.</param>
    /// <param name="away">Why the shared database is unavailable, in which case this instance works alone; otherwise null.</param>
    public static WebApplication Build(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        Action<IServiceCollection>? change = null,
        string? away = null
    )
    {
        // A problem with the web interface must not prevent backups.
        (configuration, var unusable) = WebCredentialsCheck.Check(configuration, environment);
        configuration = configuration.WithLimits(environment.Clock);
        var builder = WebApplication.CreateSlimBuilder(s_ownFolderOnly);
        builder.WebHost.UseUrls(configuration.Service.Listen.ToString());
        builder.Services.AddSingleton(configuration).AddSingleton(environment.Clock);
        builder.Services.AddSingleton(services =>
            environment with
            {
                OnStoreRetry = services.GetRequiredService<ILogger<ProgramEnvironment>>().StoreRetried,
            }
        );
        // The program handles signals itself.
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Logging.AddLines(configuration, environment);
        builder.AddTelemetry(environment);
        var database = SharedDatabase.ReadConnection(configuration, environment);
        builder
            .Services.AddScheduling(configuration, database, away)
            .AddQueues(
                configuration.Service,
                away is null ? database : null,
                configuration.Clusters.Any(JobCapabilities.HasVolumes)
            )
            .AddWork()
            .AddWatching()
            .AddPruning()
            .AddProving()
            .AddCopying()
            .AddAlerts(database)
            .AddHostedService<FollowService>()
            .AddHostedService<SystemdNotifier>();
        builder.AddPages(configuration);
        change?.Invoke(builder.Services);
        var host = builder.Build();
        WebCredentialsCheck.Report(host, unusable);
        host.MapPages();
        host.MapQueues();
        host.MapTelemetry();
        return host;
    }

    /// <exception cref="OperationCanceledException">The service was stopped during startup.</exception>
    public static async Task BeginAsync(this WebApplication host, CancellationToken cancellationToken)
    {
        await host.StartAsync(cancellationToken);
        var version = ProgramIdentity.Of(ServiceIdentity.Name).Version;
        host.Logger.ServiceStarted(ServiceIdentity.Name, version, string.Join(", ", host.Urls));
    }

    /// <summary>Lets running jobs stop cleanly.</summary>
    public static async Task EndAsync(this WebApplication host)
    {
        host.Logger.ServiceEnding(ServiceIdentity.Name);
        try
        {
            await host.StopAsync(CancellationToken.None);
        }
        // All components were asked to stop. A slow one is not an error in the next dr.yaml.
        catch (Exception exception)
        {
            host.Logger.ServiceEndedBadly(ServiceIdentity.Name, exception.GetBaseException().Message);
        }
    }

    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
