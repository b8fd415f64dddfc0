using Dr.Findings;
using Dr.Protection;
using Dr.Providers.CommandLine;
using Dr.Providers.Configuration;
using Dr.Schedules;
using Dr.Service.Alerts;
using Dr.Service.Watching;
using Dr.Service.Work;

namespace Dr.Service.Scheduling;

/// <summary>
/// Tells of the backups that a pause costs. Somebody may have forgotten it, or it ended yesterday and came back with a database of the schedule
/// that was restored.
/// </summary>
internal sealed class PausedNights(DrConfiguration configuration, Abilities abilities, Pauses pauses, AlertDesk alerts)
    : IProtectionObserver
{
    public const string Code = "work.backup-paused";
    private readonly Dictionary<ClusterName, WorkPause> _missed = [];
    private readonly Lock _telling = new();

    public void Seen(ClusterProtection protection)
    {
        lock (_telling)
        {
            _missed.Remove(protection.Cluster);
            if (pauses.Of(protection.Cluster) is { } pause && HasMissed(protection, pause.Since))
            {
                _missed[protection.Cluster] = pause;
            }

            Tell();
        }
    }

    // why not at once, nor of what was due before: whoever pauses a cluster for an hour of the night, or to mend what failed in it, knows that
    private bool HasMissed(ClusterProtection seen, DateTimeOffset paused)
    {
        var cluster = configuration.Cluster(seen.Cluster.ToString());
        return abilities.Has(cluster, WorkKind.Backup)
            && ClusterTimes.Of(cluster).Backup?.Last(seen.At - DueWork.Grace) is { } due
            && due > paused
            && !seen.Listing.HasPointSince(due, seen.At);
    }

    private void Tell()
    {
        if (_missed.Count == 0)
        {
            alerts.Over(Code);
            return;
        }

        var (cluster, pause) = _missed.MinBy(missed => missed.Value.Since);
        var more = _missed.Count > 1 ? $" (and {_missed.Count - 1} more)" : "";
        alerts.Found(
            new Alert(
                Severity.Warning,
                Code,
                "",
                $"a backup of {cluster} was due and is not made: {pause.Who} paused the cluster at {HumanText.Time(pause.Since)}{more}",
                "end the pause on the page of the cluster, unless it is still needed",
                _missed.Count
            )
        );
    }
}
