using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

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
