using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;

namespace Dr.Service.Commands;

/// <summary>Arguments and options that several commands share.</summary>
internal static class ServiceArguments
{
    public static Argument<string> Cluster(ProgramEnvironment environment)
    {
        var cluster = new Argument<string>("CLUSTER")
        {
            Description = "its name in dr.yaml; default: the only cluster",
            HelpName = "CLUSTER",
            Arity = ArgumentArity.ZeroOrOne,
        };
        cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
        return cluster;
    }

    public static Argument<string> Point(ProgramEnvironment environment)
    {
        var point = new Argument<string>("POINT")
        {
            Description = PointSelector.Help,
            HelpName = "POINT",
            Arity = ArgumentArity.ZeroOrOne,
        };
        point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
        return point;
    }

    public static ClusterOptions ClusterOf(
        this Invocation invocation,
        DrConfiguration configuration,
        Argument<string> cluster
    ) => configuration.Cluster(invocation.Value(cluster), $"`dr-service {invocation.Command.Name} NAME`");

    /// <summary>With one cluster configured, a single argument that is not its name is the point.</summary>
    /// <param name="standard">Null if a point must be named.</param>
    public static (ClusterOptions Cluster, string Point) ClusterAndPointOf(
        this Invocation invocation,
        DrConfiguration configuration,
        Argument<string> cluster,
        Argument<string> point,
        string? standard
    )
    {
        if (
            invocation.Value(point) is null
            && invocation.Value(cluster) is { } word
            && configuration.Clusters is [var only]
            && Spelling.Nearest(word, [$"{only.Name}"]) is null
            && word != $"{only.Name}"
        )
        {
            return (only, word);
        }

        return (
            invocation.ClusterOf(configuration, cluster),
            invocation.Value(point)
                ?? standard
                ?? throw new DrException(
                    ErrorCode.Usage,
                    $"{invocation.Command.Name} needs a POINT",
                    "`dr-restore list` shows the points"
                )
        );
    }

    public static Option<string> Because(bool required) =>
        new("--because")
        {
            Description = "the reason, which is recorded",
            HelpName = "TEXT",
            Required = required,
        };

    /// <summary>The user who runs the command, according to the environment.</summary>
    public static string Who(ProgramEnvironment environment) =>
        environment.Variable("SUDO_USER") ?? environment.Variable("USER") ?? "somebody";
}
