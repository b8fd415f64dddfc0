using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Wording;

namespace Dr.Service.Following;

/// <summary>The findings about a cluster's continuous protection. Pure.</summary>
internal static class FollowFindings
{
    public const string LagCode = "continuous.lag";
    public const string GapCode = "continuous.gap";

    // A new point may close the gap before the next notification, and a gap must not pass unnoticed.
    private static readonly TimeSpan s_remembered = TimeSpan.FromHours(1);

    public static IEnumerable<Finding> Of(FollowStatus status, ContinuousOptions options, DateTimeOffset now)
    {
        if (status.Gap is { } gap && now - gap.WrittenAt < s_remembered)
        {
            yield return new Finding(
                Severity.Warning,
                GapCode,
                status.Source,
                $"{status.Source} cannot be restored to moments between {HumanText.Time(gap.Until)} and the next point: {gap.Gap}",
                "Dr takes a new point by itself; `dr-restore list` shows what is covered"
            );
        }

        if (status.Lag(now) > options.ToleratedLag && !(status is { IsBlocked: true, Newest: null }))
        {
            yield return new Finding(
                Severity.Warning,
                LagCode,
                status.Source,
                $"no change of {status.Source} has been stored since {HumanText.Time(status.Since)}{(status.Problem is { } why ? $": {why}" : "")}",
                "run `dr-service check`"
            );
        }
    }
}
