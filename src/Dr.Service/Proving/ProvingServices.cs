using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Proving;

internal static class ProvingServices
{
    public static IServiceCollection AddProving(this IServiceCollection services) =>
        services
            .AddSingleton<IClusterJob, ProveJob>()
            .AddSingleton<IClusterJob, VerifyJob>()
            .AddSingleton<IClusterJob, DrillJob>()
            .AddHostedService<SandboxCleanup>();
}
