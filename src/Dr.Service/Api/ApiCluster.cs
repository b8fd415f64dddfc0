using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Protection;
using Dr.Service.Status;
using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>The current protection status of a cluster. Durations are in seconds, and null if unknown.</summary>
/// <param name="Name">As in dr.yaml.</param>
/// <param name="Health">protected, attention, unknown or unprotected.</param>
/// <param name="ReadAt">When its points were last read.</param>
/// <param name="WhyUnknown">Why the last read failed.</param>
/// <param name="Newest">The newest point.</param>
/// <param name="NewestProven">The point that a restore would use.</param>
/// <param name="ProvenAge">The data loss if the site were lost now.</param>
/// <param name="WantedProvenAge">The RPO.</param>
/// <param name="PredictedRecovery">How long a restore would take, until the last application has its data.</param>
/// <param name="PredictedControlPlane">The part of that time before the applications begin.</param>
/// <param name="Rehearsed">Whether a recent drill timed a restore onto rehearsal machines. If not, <c>predictedRecovery</c> covers only the data.</param>
/// <param name="WantedRecovery">The RTO.</param>
/// <param name="Findings">Worst first.</param>
/// <param name="Nights">Oldest first; the last is today.</param>
/// <param name="Running">Its running jobs.</param>
/// <param name="Next">Soonest first.</param>
/// <param name="Pause">Who paused it and when; null if it is not paused.</param>
/// <param name="Deleted">The applications that have no claim any more, while their last state is kept.</param>
/// <param name="IsOnlyOnThisMachine">No store or copy is known to be on another machine.</param>
internal sealed record ApiCluster(
    ClusterName Name,
    [property: JsonPropertyName("standing")] string Health,
    DateTimeOffset? ReadAt,
    string? WhyUnknown,
    ApiPoint? Newest,
    ApiPoint? NewestProven,
    double? ProvenAge,
    double? WantedProvenAge,
    double? PredictedRecovery,
    double? PredictedControlPlane,
    bool Rehearsed,
    double? WantedRecovery,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<Night> Nights,
    IReadOnlyList<ApiRunning> Running,
    IReadOnlyList<ApiDue> Next,
    JobPause? Pause,
    IReadOnlyList<DeletedApplication> Deleted,
    bool IsOnlyOnThisMachine
)
{
    public static ApiCluster Of(ClusterStatus status)
    {
        var seen = status.Protection;
        return new ApiCluster(
            status.Name,
            status.Health.Word(),
            seen?.At,
            status.WhyUnknown,
            seen?.Newest is { } newest ? ApiPoint.Of(newest) : null,
            status.NewestProven is { } proven ? ApiPoint.Of(proven) : null,
            status.ProvenAge?.TotalSeconds,
            seen?.Objective.RecoveryPoint.TotalSeconds,
            seen?.PredictedRecovery?.TotalSeconds,
            seen?.Prediction?.ControlPlaneSeconds,
            status.IsRehearsed,
            seen?.Objective.RecoveryTime.TotalSeconds,
            status.Verdict?.Findings ?? [],
            status.Nights,
            [.. status.Running.Select(ApiRunning.Of)],
            [.. status.Next.Select(ApiDue.Of)],
            status.Pause,
            status.Deleted,
            seen?.IsOnlyOnThisMachine ?? false
        );
    }
}
