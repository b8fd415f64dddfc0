using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Segments;

namespace Dr.Application.Configuration;

/// <summary>The options with which dr-restore works on a machine that has no dr.yaml, and finds a store that has moved.</summary>
public static class RescueOptions
{
    private const string Kit = "--kit";
    private const string StoreDirectory = "--store-directory";
    private const string StoreS3 = "--store-s3";
    private const string StoreEndpoint = "--store-endpoint";

    public static IEnumerable<Option> Create() =>
        [
            Text(
                Kit,
                "FILE",
                $"use this rescue kit instead of dr.yaml and the keys; default: ${RescueKit.Variable}, or ./{RescueKit.Name} if there is no dr.yaml"
            ),
            Text(StoreDirectory, "DIR", "the store is now in this directory"),
            Text(StoreS3, "URL", "the store is now in this bucket: s3://BUCKET/PREFIX"),
            Text(StoreEndpoint, "URL", "the S3 server of --store-s3, if it is another one"),
        ];

    /// <summary>
    /// The given options that say where the configuration and the store are, for a further command that Dr prints. Paths and times are
    /// absolute. Call it after the configuration was read.
    /// </summary>
    public static IEnumerable<string> Repeat(Invocation invocation)
    {
        var environment = invocation.ProgramEnvironment;
        var store = invocation.Options.OfType<StoreOption>().FirstOrDefault();
        var asOf = invocation.Options.OfType<StoreAsOfOption>().FirstOrDefault();
        (string? Name, string? Value)[] options =
        [
            (CommonOptions.Config, Absolute(invocation.ConfigurationFile)),
            (Kit, Absolute(ValueOf(invocation, Kit))),
            (store?.Name, store is null ? null : invocation.Value(store)),
            (asOf?.Name, asOf?.Time is { } time ? RestoreMoment.Text(time) : null),
            (StoreDirectory, Absolute(ValueOf(invocation, StoreDirectory))),
            (StoreS3, ValueOf(invocation, StoreS3)),
            (StoreEndpoint, ValueOf(invocation, StoreEndpoint)),
        ];
        return from option in options
            where option.Value is not null
            select $"{option.Name} {SshCommandLine.QuoteIfNeeded(option.Value)}";

        string? Absolute(string? path) => path is null ? null : environment.PathOf(path);
    }

    /// <summary>Null if the command uses none.</summary>
    internal static string? FindKit(Invocation invocation)
    {
        var environment = invocation.ProgramEnvironment;
        if (ValueOf(invocation, Kit) is { } named)
        {
            return invocation.ConfigurationFile is null
                ? environment.PathOf(named)
                : throw new DrException(
                    ErrorCode.Usage,
                    $"{Kit} cannot be used with {CommonOptions.Config}",
                    "remove one of them"
                );
        }

        return invocation.Options.All(option => option.Name != Kit) || invocation.ConfigurationFile is not null ? null
            : environment.Variable(RescueKit.Variable) is { } file ? environment.PathOf(file)
            : ConfigurationFile.TryFind(null, environment) is null && File.Exists(environment.PathOf(RescueKit.Name))
                ? environment.PathOf(RescueKit.Name)
            : null;
    }

    /// <exception cref="DrException">The options name no single store (<see cref="ErrorCode.Usage"/>).</exception>
    internal static DrConfiguration WithMovedStore(DrConfiguration configuration, Invocation invocation)
    {
        var directory = ValueOf(invocation, StoreDirectory);
        var s3 = ValueOf(invocation, StoreS3);
        var endpoint = ValueOf(invocation, StoreEndpoint);
        if ((directory ?? s3 ?? endpoint) is null || invocation.Options.All(option => option.Name != Kit))
        {
            return configuration;
        }

        return WithMovedStore(
            configuration,
            StoreChoice.Of(directory is null ? null : invocation.ProgramEnvironment.PathOf(directory), s3, endpoint),
            invocation.ProgramEnvironment
        );
    }

    public static DrConfiguration WithMovedStore(
        DrConfiguration configuration,
        StoreChoice choice,
        ProgramEnvironment environment
    )
    {
        var old = configuration.Store;
        var moved = DrConfiguration
            .Parse($"clusters: [{{name: any}}]\nstore:\n{choice.Yaml}", "the command line", environment.Variable)
            .Store;
        var (settings, prefix) = moved.Settings.MovedFrom(old.Settings, old.Prefix, moved.Prefix);
        return configuration with { Store = moved with { Settings = settings, Prefix = prefix } };
    }

    private static string? ValueOf(Invocation invocation, string name) =>
        invocation.Options.OfType<Option<string>>().FirstOrDefault(option => option.Name == name) is { } option
            ? invocation.Value(option)
            : null;

    private static Option<string> Text(string name, string value, string description) =>
        new(name)
        {
            Description = description,
            HelpName = value,
            Recursive = true,
        };
}
