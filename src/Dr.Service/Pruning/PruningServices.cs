using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Pruning;

internal static class PruningServices
{
    public static IServiceCollection AddPruning(this IServiceCollection services) =>
        services.AddSingleton<PruneGate>().AddSingleton<IClusterJob, PruneJob>().AddSingleton<HoldOperations>();
}
