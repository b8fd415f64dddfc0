using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Dr.Schedules;

/// <summary>When a cluster's jobs run automatically, as declared in dr.yaml.</summary>
public sealed record SchedulePolicy
{
    /// <summary>A backup every night, a check in the morning when an operator can fix problems, and a drill in the second week of a quarter.</summary>
    public static SchedulePolicy Default { get; } = new();

    /// <summary>Null: never.</summary>
    public CronText? Backup { get; init; } = CronText.Parse("0 2 * * *");

    /// <summary>Further backups of the files on volumes. Null: only with each backup.</summary>
    public CronText? Volumes { get; init; }

    /// <summary>Whether an application skips some of those times if its backups are expensive.</summary>
    public bool PacesVolumes { get; init; }

    /// <summary>Null: never, or after each backup.</summary>
    public CronText? Proof { get; init; }

    /// <summary>Whether every new point is proven as soon as it is there.</summary>
    public bool ProofAfterBackup { get; init; } = true;

    /// <summary>Null: never, or after each proof.</summary>
    public CronText? Prune { get; init; }

    /// <summary>Whether the last check of every new point is followed by a prune, unless it found damage.</summary>
    public bool PruneAfterProof { get; init; } = true;

    /// <summary>Null: never.</summary>
    public CronText? Check { get; init; } = CronText.Parse("0 9 * * *");

    /// <summary>Null: never.</summary>
    public CronText? Drill { get; init; } = CronText.Parse("0 0 10 ? 1,4,7,10 TUE#2");

    /// <summary>In which the expressions are read.</summary>
    /// <value>UTC: no night is skipped or comes twice, and all instances agree.</value>
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>Whether a missed run is caught up, once.</summary>
    public bool MakesUpMissed { get; init; } = true;

    /// <summary>Over how much time the clusters are spread, see <see cref="ShiftOf"/>.</summary>
    public TimeSpan Jitter { get; init; }

    /// <summary>A cluster's delay after the scheduled time. It is constant for a name, and less than <see cref="Jitter"/>.</summary>
    public TimeSpan ShiftOf(ClusterName cluster)
    {
        var seconds = (ulong)Jitter.TotalSeconds;
        var number = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(cluster.ToString())));
        return seconds == 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(number % seconds);
    }
}
