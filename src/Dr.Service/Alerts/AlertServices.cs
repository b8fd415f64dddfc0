using Dr.Application.Configuration;
using Dr.Service.Alerts.Channels;
using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Alerts;

internal static class AlertServices
{
    /// <param name="database">The connection string of the shared database; null for a single instance.</param>
    public static IServiceCollection AddAlerts(this IServiceCollection services, string? database) =>
        services
            .AddSingleton(provider => database is null ? File(provider) : new DatabaseAlertStateStore(database))
            .AddSingleton<ConfiguredChannels>()
            .AddSingleton(CreateSender)
            .AddSingleton(provider =>
                AlertSources.Of(
                    provider.GetRequiredService<DrConfiguration>(),
                    provider.GetRequiredService<JobCapabilities>()
                )
            )
            .AddSingleton<AlertDispatcher>()
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<AlertDispatcher>())
            .AddSingleton<IProtectionObserver>(provider => provider.GetRequiredService<AlertDispatcher>())
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<AlertDispatcher>());

    private static AlertSender CreateSender(IServiceProvider provider)
    {
        var configured = provider.GetRequiredService<ConfiguredChannels>();
        return new AlertSender(
            configured.Channels,
            configured.Heartbeat,
            new AlertTracker(provider.GetRequiredService<DrConfiguration>().Alerts.WaitTimeout),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<AlertSender>>()
        );
    }

    private static IAlertStateStore File(IServiceProvider provider) =>
        new FileAlertStateStore(
            Path.Combine(provider.GetRequiredService<DrConfiguration>().State, "alerts.json"),
            provider.GetRequiredService<ILogger<FileAlertStateStore>>()
        );
}
