using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;

namespace Dr.Service.Commands;

/// <summary>Arguments and options that several commands share.</summary>
internal static class ServiceArguments
{
    public static Argument<string> Cluster(Surroundings surroundings)
    {
        var cluster = new Argument<string>("CLUSTER") { Description = "its name in dr.yaml", HelpName = "CLUSTER" };
        cluster.CompleteFromConfiguration(surroundings, ConfiguredWords.Clusters);
        return cluster;
    }

    public static Argument<string> Point(Surroundings surroundings)
    {
        var point = new Argument<string>("POINT") { Description = PointSelector.Help, HelpName = "POINT" };
        point.CompleteFromConfiguration(surroundings, ConfiguredWords.Points);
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
    public static string Who(Surroundings surroundings) =>
        surroundings.Variable("SUDO_USER") ?? surroundings.Variable("USER") ?? "somebody";
}
