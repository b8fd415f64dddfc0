using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Findings;

namespace Dr.Service.Following;

/// <summary>The findings about a cluster's continuous protection. Pure.</summary>
internal static class FollowFindings
{
    // A new point may close the gap before the next notification, and a gap must not pass unnoticed.
    private static readonly TimeSpan s_remembered = TimeSpan.FromHours(1);

    public static IEnumerable<Finding> Of(FollowStatus status, ContinuousOptions options, DateTimeOffset now)
    {
        if (status.Gap is { } gap && now - gap.WrittenAt < s_remembered)
        {
            yield return ClusterVerdict.Gap(gap);
        }

        if (status.Lag(now) > options.ToleratedLag && !(status is { IsBlocked: true, Newest: null }))
        {
            yield return ClusterVerdict.Lag(status.Source, status.Since, status.Problem);
        }

        foreach (var finding in status.Newest?.Index?.FindingsAt(status.Newest.Until, options.ToleratedLag) ?? [])
        {
            yield return finding;
        }
    }
}
