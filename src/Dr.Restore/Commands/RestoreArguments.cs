using System.CommandLine;
using System.CommandLine.Parsing;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Measurements;

namespace Dr.Restore.Commands;

/// <summary>Arguments and options that several commands share.</summary>
internal static class RestoreArguments
{
    public static TimeSpan DefaultWait { get; } = TimeSpan.FromMinutes(5);

    public static Argument<string> Point(ProgramEnvironment environment)
    {
        var point = new Argument<string>("POINT") { Description = PointSelector.Help, HelpName = "POINT" };
        point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
        return point;
    }

    public static Option<string> Inventory() =>
        new("--inventory")
        {
            Description = "the machines to restore onto",
            HelpName = "FILE",
            Required = true,
        };

    /// <summary>Parts of a point; empty means all.</summary>
    public static Option<IReadOnlyList<string>> Only(ProgramEnvironment environment) =>
        new("--only")
        {
            Description = "which parts; default: every part that both the point and the inventory have",
            HelpName = string.Join(',', SourceModules.PartsOf(environment).Names),
            DefaultValueFactory = _ => [],
            CustomParser = result => Parts(result, SourceModules.PartsOf(environment).Names),
        };

    public static Option<string> Namespace() =>
        new("--namespace", "-n")
        {
            Description = "the namespace of objects that are named as in kubectl, such as deploy/web",
            HelpName = "NAME",
        };

    /// <summary>Consent to stop what runs on the machines.</summary>
    public static Option<bool> InPlace() =>
        new("--in-place")
        {
            Description =
                "the old etcd cluster runs on these machines: stop it and keep its data as DATADIR.before-RUN",
        };

    public static Option<bool> Rehearsal() =>
        new("--rehearsal")
        {
            Description =
                "a drill on other machines while the real cluster is running; refused if any of them can reach the real cluster",
        };

    /// <summary>Preflight findings that must not block the restore.</summary>
    public static Option<IReadOnlyList<string>> Accept() =>
        new("--accept")
        {
            Description =
                "continue despite these preflight findings: comma-separated codes, or CODE@HOST for one host; only machine and network findings can be accepted",
            HelpName = "CODE",
            DefaultValueFactory = _ => [],
            CustomParser = Codes,
        };

    public static Option<bool> Suspended() =>
        new("--suspended")
        {
            Description = "confirm that the operators and other controllers that Dr has named are suspended",
        };

    public static Option<TimeSpan?> Wait() =>
        new("--wait")
        {
            Description =
                "how long the restored workloads may take to become ready; 0 does not check them; default: 5m",
            HelpName = "DURATION",
            CustomParser = Limit,
        };

    /// <summary>An optional point that defaults to the newest.</summary>
    public static Argument<string> DrilledPoint(ProgramEnvironment environment)
    {
        var point = Point(environment);
        point.DefaultValueFactory = _ => PointSelector.Latest;
        return point;
    }

    /// <summary>A point that may be omitted if a file is given instead.</summary>
    public static Argument<string> OptionalPoint(ProgramEnvironment environment)
    {
        var point = Point(environment);
        point.Arity = ArgumentArity.ZeroOrOne;
        return point;
    }

    public static Option<string> Cluster(ProgramEnvironment environment)
    {
        var cluster = new Option<string>("--cluster")
        {
            Description = "the cluster, if dr.yaml has several",
            HelpName = "NAME",
        };
        cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
        return cluster;
    }

    private static TimeSpan? Limit(ArgumentResult result)
    {
        try
        {
            return result.Tokens[0].Value is var text and not "0" ? YamlValues.Duration(text) : TimeSpan.Zero;
        }
        catch (FormatException exception)
        {
            result.AddError($"--wait: {exception.Message}");
            return null;
        }
    }

    private static IReadOnlyList<string> Codes(ArgumentResult result)
    {
        var words = Words(result);
        if (words.FirstOrDefault(word => !Acceptance.Acceptable.Contains(word.Split('@')[0])) is { } unknown)
        {
            result.AddError(
                $"--accept: '{unknown}' cannot be accepted; valid codes: {string.Join(", ", Acceptance.Acceptable)}"
            );
        }

        return words;
    }

    private static IReadOnlyList<string> Parts(ArgumentResult result, IReadOnlyList<string> known)
    {
        var words = Words(result);
        if (words.FirstOrDefault(word => !known.Contains(word)) is { } unknown)
        {
            result.AddError($"--only: unknown part '{unknown}'; valid parts are {string.Join(" and ", known)}");
        }

        return words;
    }

    private static List<string> Words(ArgumentResult result) =>
        [.. result.Tokens.SelectMany(token => token.Value.Split(',')).Select(word => word.Trim())];
}
