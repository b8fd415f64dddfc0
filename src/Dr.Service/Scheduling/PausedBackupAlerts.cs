using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Dr.Schedules;
using Dr.Service.Alerts;
using Dr.Service.Work;

namespace Dr.Service.Scheduling;

/// <summary>Alerts on backups skipped during a pause, which may be forgotten or may have reappeared with a restored database.</summary>
internal sealed class PausedBackupAlerts(
    DrConfiguration configuration,
    JobCapabilities abilities,
    Pauses pauses,
    AlertDispatcher alerts
) : IProtectionObserver
{
    public void Seen(ClusterProtection protection)
    {
        var cluster = protection.Cluster.ToString();
        if (pauses.Of(protection.Cluster) is not { } pause || !HasMissed(protection, pause.Since))
        {
            alerts.Over(Codes.Work.BackupPaused, cluster);
            return;
        }

        alerts.Found(
            new Alert(
                Severity.Warning,
                Codes.Work.BackupPaused,
                cluster,
                $"a scheduled backup was skipped: {pause.Who} paused the cluster at {HumanText.Time(pause.Since)}",
                "if the pause is no longer needed, resume the cluster in the web interface"
            )
        );
    }

    // Allows a grace period and ignores backups due before the pause: a short pause, or one to fix a failure, is intentional.
    private bool HasMissed(ClusterProtection seen, DateTimeOffset paused)
    {
        var cluster = configuration.Cluster(seen.Cluster.ToString());
        return abilities.Has(cluster, JobKind.Backup)
            && ClusterTimes.Of(cluster).Backup?.Last(seen.At - DueJob.Grace) is { } due
            && due > paused
            && !seen.Listing.HasPointSince(due, seen.At);
    }
}
