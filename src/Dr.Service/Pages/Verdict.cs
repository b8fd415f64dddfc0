using Dr.Infrastructure.Wording;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The overall answer and its explanation. It is never yes while any cluster is in doubt.</summary>
internal sealed record Verdict(string Answer, string Detail)
{
    private const string OnlyHere = "Only if this machine does.";

    public static Verdict Of(IReadOnlyList<ClusterStatus> clusters)
    {
        var worst = clusters.Max(cluster => cluster.Health);
        var named = Names([.. clusters.Where(cluster => cluster.Health == worst)]);
        var isOnlyHere = clusters.Any(cluster => cluster.IsOnlyOnThisMachine);
        return worst switch
        {
            // "Not all clusters" would imply that some are protected.
            Health.Unprotected when clusters.All(cluster => cluster.Health == worst) => new(
                "Not protected.",
                Return(clusters)
            ),
            Health.Unprotected => new("Not all clusters.", $"Check {named}."),
            Health.Unknown when clusters.All(cluster => cluster.WhyUnknown is null) => new(
                "One moment.",
                "The recovery points are being read."
            ),
            Health.Unknown => new("Unknown.", $"The recovery points of {named} cannot be read."),
            _ when clusters.Any(cluster => cluster.ProvenAge is null) => new("Not tested yet.", Return(clusters)),
            Health.Attention when clusters.Any(HasUnprotectedApplication) => new(
                "Not all applications.",
                $"Check {named}. {Return(clusters)}"
            ),
            Health.Attention when isOnlyHere => new(OnlyHere, $"Check {named}. {Return(clusters)}"),
            _ when isOnlyHere => new(OnlyHere, Return(clusters)),
            Health.Attention => new("Yes, but …", $"Check {named}. {Return(clusters)}"),
            _ => new("Yes.", Return(clusters)),
        };
    }

    private static bool HasUnprotectedApplication(ClusterStatus cluster) =>
        cluster.Applications.Any(application => cluster.HealthOf(application) == Health.Unprotected);

    // Names only a few clusters. The list on the page shows all of them.
    private static string Names(IReadOnlyList<ClusterStatus> clusters) =>
        clusters.Count switch
        {
            1 => $"{clusters[0].Name}",
            2 => $"{clusters[0].Name} and {clusters[1].Name}",
            _ => $"{clusters[0].Name}, {clusters[1].Name} and {clusters.Count - 2} more",
        };

    private static string Return(IReadOnlyList<ClusterStatus> clusters)
    {
        IReadOnlyList<ClusterStatus> unproven = [.. clusters.Where(cluster => cluster.ProvenAge is null)];
        if (unproven.Count > 0)
        {
            return $"No point of {Names(unproven)} is proven to restore.";
        }

        var who = clusters.Count == 1 ? $"{clusters[0].Name} can be restored" : "Every cluster can be restored";
        var age = HumanText.Rough(clusters.Max(cluster => cluster.ProvenAge!.Value));
        var slowest = clusters.MaxBy(LongestSecondsOf)!;
        return slowest.RestoreTime is var (figure, _)
            ? $"{who} as it was {age} ago. That takes {figure}."
            : $"{who} as it was {age} ago.";
    }

    private static double? LongestSecondsOf(ClusterStatus cluster) =>
        cluster
            .Applications.Select(application => application.RollbackSeconds)
            .Append(cluster.Protection?.PredictedRecovery?.TotalSeconds)
            .Max();
}
