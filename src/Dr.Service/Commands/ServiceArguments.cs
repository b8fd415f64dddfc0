using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;

namespace Dr.Service.Commands;

/// <summary>Arguments and options that several commands share.</summary>
internal static class ServiceArguments
{
    public static Argument<string> Cluster(ProgramEnvironment environment)
    {
        var cluster = new Argument<string>("CLUSTER") { Description = "its name in dr.yaml", HelpName = "CLUSTER" };
        cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
        return cluster;
    }

    public static Argument<string> Point(ProgramEnvironment environment)
    {
        var point = new Argument<string>("POINT") { Description = PointSelector.Help, HelpName = "POINT" };
        point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
        return point;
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
