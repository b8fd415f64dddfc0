using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Application.Configuration;

/// <summary>Reads the dr.yaml of a command.</summary>
public static class InvocationConfiguration
{
    /// <exception cref="ConfigurationException">The file has errors; all are reported together.</exception>
    /// <exception cref="DrException">There is no configuration file (<see cref="ErrorCode.Usage"/>).</exception>
    public static DrConfiguration ReadConfiguration(this Invocation invocation) =>
        Read(ConfigurationFile.Find(invocation.ConfigurationFile, invocation.ProgramEnvironment), invocation);

    /// <summary>The same, or null if there is no file and none was named.</summary>
    public static DrConfiguration? FindConfiguration(this Invocation invocation) =>
        ConfigurationFile.TryFind(invocation.ConfigurationFile, invocation.ProgramEnvironment) is { } file
            ? Read(file, invocation)
            : null;

    // A command without --store, such as copy, selects its stores itself.
    private static DrConfiguration Read(string file, Invocation invocation)
    {
        var configuration = DrConfiguration.Read(
            file,
            invocation.ProgramEnvironment.Variable,
            SourceModules.Of(invocation.ProgramEnvironment)
        );
        if (invocation.Options.OfType<StoreOption>().FirstOrDefault() is not { } store)
        {
            return configuration;
        }

        configuration = configuration.Using(invocation.Value(store));
        return invocation.Options.OfType<StoreAsOfOption>().FirstOrDefault()?.Apply(configuration, invocation)
            ?? configuration;
    }
}
