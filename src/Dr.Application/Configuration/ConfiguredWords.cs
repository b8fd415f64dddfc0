using System.CommandLine;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Shell completions from the configuration. There are none if it cannot be read.</summary>
public static class ConfiguredWords
{
    public static void CompleteFromConfiguration(
        this Argument argument,
        ProgramEnvironment environment,
        Func<DrConfiguration, ProgramEnvironment, IEnumerable<string>> words
    ) => argument.CompletionSources.Add(context => Read(context.ParseResult, environment, words));

    public static void CompleteFromConfiguration(
        this Option option,
        ProgramEnvironment environment,
        Func<DrConfiguration, ProgramEnvironment, IEnumerable<string>> words
    ) => option.CompletionSources.Add(context => Read(context.ParseResult, environment, words));

    public static IEnumerable<string> Clusters(DrConfiguration configuration, ProgramEnvironment environment) =>
        configuration.Clusters.Select(cluster => cluster.Name.ToString());

    public static IEnumerable<string> Stores(DrConfiguration configuration, ProgramEnvironment environment) =>
        configuration.Copies.Select(copy => copy.Name).Prepend(CopyOptions.Primary);

    /// <summary>Ids are listed only from a file store, so that completion never waits for the network.</summary>
    public static IEnumerable<string> Points(DrConfiguration configuration, ProgramEnvironment environment) =>
        [
            PointSelector.Latest,
            PointSelector.LatestProven,
            PointSelector.Previous,
            .. !configuration.Store.Settings.IsLocal
                ? []
                : configuration.Clusters.SelectMany(Ids(configuration, environment)),
        ];

    private static Func<ClusterOptions, IEnumerable<string>> Ids(
        DrConfiguration configuration,
        ProgramEnvironment environment
    ) =>
        cluster =>
        {
            var store = ConfiguredStore.Open(configuration.Store, environment);
            var layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
            return store
                .ListAsync(layout.PointsPrefix, CancellationToken.None)
                .ToBlockingEnumerable()
                .Where(entry => entry.Key.ToString().EndsWith($"/{StoreLayout.ManifestName}", StringComparison.Ordinal))
                .Select(entry => $"{StoreLayout.PointOf(layout.PointsPrefix, entry.Key)}");
        };

    private static string? Named(ParseResult parsed) =>
        parsed.RootCommandResult.Command.Options.FirstOrDefault(option => option.Name == CommonOptions.Config)
            is Option<string> config
            ? parsed.GetValue(config)
            : null;

    private static IEnumerable<string> Read(
        ParseResult parsed,
        ProgramEnvironment environment,
        Func<DrConfiguration, ProgramEnvironment, IEnumerable<string>> words
    )
    {
        try
        {
            var file = ConfigurationFile.Find(Named(parsed), environment);
            return
            [
                .. words(DrConfiguration.Read(file, environment.Variable, SourceModules.Of(environment)), environment),
            ];
        }
        catch (DrException)
        {
            return [];
        }
    }
}
