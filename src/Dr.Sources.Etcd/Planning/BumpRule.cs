using System.Globalization;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Planning;

/// <summary>By how much the revision is raised, so that no client has seen a higher one. Pure.</summary>
/// <remarks>A Kubernetes resourceVersion is an etcd revision. If it goes back, watchers miss changes until it passes their last one.</remarks>
public static class BumpRule
{
    /// <summary>A day at more than ten writes a second: enough for whatever a short outage hides.</summary>
    public const long Least = 1_000_000;

    /// <summary>What etcd's documentation advises if the rate is unknown: a week at 1,500 writes a second.</summary>
    public const long WhenUnknown = 1_000_000_000;

    /// <summary>Revisions are 64-bit, so even 9,000 restores with this bump do not overflow.</summary>
    public const long Most = 1_000_000_000_000_000;

    private const int SafetyFactor = 10;

    /// <param name="seen">The highest revision that clients are known to have seen, in this cluster or an earlier restore of it.</param>
    public static (long Revisions, string Why) Decide(EtcdSourceFacts source, DateTimeOffset now, long? seen = null)
    {
        var (revisions, why) = Decide(source, now);
        var missing = seen - source.Revision + Least;
        return missing > revisions
            ? (
                missing.Value,
                string.Create(CultureInfo.InvariantCulture, $"clients have seen revision {seen:N0} of a later cluster")
            )
            : (revisions, why);
    }

    private static (long Revisions, string Why) Decide(EtcdSourceFacts source, DateTimeOffset now)
    {
        var age = now - source.CapturedAt;
        if (source.WritesPerSecond is not { } rate || age is not { } known || known < TimeSpan.Zero)
        {
            var missing =
                age < TimeSpan.Zero
                    ? "the point's time is ahead of this machine's clock"
                    : "the write rate was not recorded";
            return (
                WhenUnknown,
                $"{missing}; this covers a week at 1,500 writes a second, as etcd's documentation advises"
            );
        }

        var computed = SafetyFactor * rate * known.TotalSeconds;
        var written = string.Create(
            CultureInfo.InvariantCulture,
            $"{SafetyFactor} × {rate:0.###} writes a second × {known.TotalSeconds:0} s since the capture"
        );
        return computed switch
        {
            < Least => (Least, $"{written} is below the minimum bump"),
            > Most => (Most, $"{written} exceeds the maximum bump for the 64 bits of a revision"),
            _ => ((long)Math.Ceiling(computed), written),
        };
    }
}
