using Dr.Infrastructure.Wording;

namespace Dr.Application.Status;

/// <summary>
/// How long a restore takes, in words. A proof times only the data. A rollback also times the pods, but writes only the files that
/// differ. So the longer of the two is shown. Pure.
/// </summary>
public static class RestoreTimeText
{
    /// <returns>Null if nothing was timed.</returns>
    public static (string Figure, string Basis)? Of(ApplicationStatus application) =>
        (application.RestoreSeconds, application.RollbackSeconds) switch
        {
            (var data, { } rollback) when rollback >= (data ?? 0) => (Rough(rollback), "measured in its last rollback"),
            ({ } data, { } rollback) => (
                $"{Rough(data)} + start",
                $"the data in a rebuild, without the pods; last rollback: {Rough(rollback)}"
            ),
            ({ } data, null) => (
                $"{Rough(data)} + start",
                "the data in a rebuild; the start of its pods is not measured"
            ),
            _ => null,
        };

    /// <summary>For a whole cluster.</summary>
    /// <param name="controlPlaneSeconds">Null unless the prediction includes volumes.</param>
    public static (string Figure, string Basis) OfCluster(
        double seconds,
        double? controlPlaneSeconds,
        bool lacksVolumes,
        bool isRehearsed,
        IEnumerable<ApplicationStatus> applications
    )
    {
        if (FindSlower(applications, seconds) is { RollbackSeconds: { } longest } slower)
        {
            return ($"at least {Rough(longest)}", $"the last rollback of {slower.Name}");
        }

        var basis = (isRehearsed ? "rehearsed" : "data only") + (lacksVolumes ? ", without the volumes" : "");
        return (
            $"{(isRehearsed && !lacksVolumes ? "about" : "at least")} {Rough(seconds)}",
            controlPlaneSeconds is > 0 and var first ? $"{basis}; control plane: {Rough(first)}" : basis
        );
    }

    /// <summary>The application whose last rollback took longest, if that exceeds the prediction for the cluster; otherwise null.</summary>
    private static ApplicationStatus? FindSlower(
        IEnumerable<ApplicationStatus> applications,
        double predictedSeconds
    ) =>
        applications
            .Where(application => application.RollbackSeconds > predictedSeconds)
            .MaxBy(application => application.RollbackSeconds);

    private static string Rough(double seconds) => HumanText.Rough(TimeSpan.FromSeconds(seconds));
}
