using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;

namespace Dr.Application.Configuration;

/// <summary>Reads the dr.yaml of a command.</summary>
public static class InvocationConfiguration
{
    /// <exception cref="ConfigurationException">The file has errors; all are reported together.</exception>
    /// <exception cref="DrException">There is no configuration file (<see cref="ErrorCode.Usage"/>).</exception>
    public static DrConfiguration ReadConfiguration(this Invocation invocation) =>
        invocation.FindConfiguration() ?? Read(ConfigurationFile.Find(null, invocation.ProgramEnvironment), invocation);

    /// <summary>The same, or null if there is no file and none was named.</summary>
    public static DrConfiguration? FindConfiguration(this Invocation invocation) =>
        RescueOptions.FindKit(invocation) is { } kit
            ? WithStore(RescueKit.Read(kit).ToConfiguration(invocation.ProgramEnvironment.Variable), invocation)
        : ConfigurationFile.TryFind(invocation.ConfigurationFile, invocation.ProgramEnvironment) is { } file
            ? Read(file, invocation)
        : null;

    private static DrConfiguration Read(string file, Invocation invocation) =>
        WithStore(DrConfiguration.Read(file, invocation.ProgramEnvironment.Variable, invocation.Modules()), invocation);

    // A command without --store, such as copy, selects its stores itself.
    private static DrConfiguration WithStore(DrConfiguration configuration, Invocation invocation)
    {
        if (invocation.Options.OfType<StoreOption>().FirstOrDefault() is not { } store)
        {
            return configuration;
        }

        configuration = RescueOptions.WithMovedStore(configuration.Using(invocation.Value(store)), invocation);
        return invocation.Options.OfType<StoreAsOfOption>().FirstOrDefault()?.Apply(configuration, invocation)
            ?? configuration;
    }

    public static IReadOnlyList<ISourceModule> Modules(this Invocation invocation) =>
        SourceModules.Of(invocation.ProgramEnvironment);

    public static PartCatalog Parts(this Invocation invocation) => new(invocation.Modules());
}
