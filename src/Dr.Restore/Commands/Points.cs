using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

/// <summary>The points that a command operates on.</summary>
internal static class Points
{
    /// <param name="cluster">May be null if only one cluster is configured.</param>
    public static ConfiguredPoints Of(Invocation invocation, string? cluster)
    {
        var configuration = invocation.ReadConfiguration();
        return new ConfiguredPoints(configuration, configuration.Cluster(cluster), invocation.ProgramEnvironment);
    }
}
