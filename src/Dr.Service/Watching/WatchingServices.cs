using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Watching;

internal static class WatchingServices
{
    public static IServiceCollection AddWatching(this IServiceCollection services) =>
        services
            .AddSingleton<ClusterCatalogs>()
            .AddSingleton<ProtectionTracker>()
            .AddSingleton<ProtectionWatch>()
            .AddSingleton<ApplicationTimelines>()
            .AddSingleton<NightHistory>()
            .AddSingleton<FailureHistory>()
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<FailureHistory>())
            .AddSingleton<IProtectionObserver>(provider => provider.GetRequiredService<NightHistory>())
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<ProtectionWatch>())
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<ProtectionWatch>());
}
