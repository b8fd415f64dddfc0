using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Copying;

internal static class CopyingServices
{
    public static IServiceCollection AddCopying(this IServiceCollection services) =>
        services
            .AddSingleton<CopyService>()
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<CopyService>())
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<CopyService>());
}
