using Dr.Infrastructure.Wording;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a plan says about the way in which volumes get their files, and about the downtime of a rollback. Pure.</summary>
internal static class WriteDecisions
{
    // Storing the stopped application, and exchanging its files.
    private const double FixedSeconds = 10;
    private const double SecondsPerFile = 50e-6;
    private const double DiskBytesPerSecond = 200 << 20;

    /// <param name="keptIn">Where its old files stay unless they are stored.</param>
    public static string OfRestore(VolumesRestorePlan volumes, VolumeSnapshot snapshot, string keptIn) =>
        volumes.Writes.GetValueOrDefault(snapshot.Name) is not { } write
            ? $"its present files are REPLACED, and kept in {keptIn}"
        : write.IsInPlace ? "its present files are stored first, and only what differs is REPLACED"
        : "its present files are stored first, and then REPLACED";

    public static string OfRollback(VolumesRestorePlan volumes, VolumeSnapshot snapshot)
    {
        const string Stored = "its present files are stored first, for the undo";
        var write = volumes.Writes.GetValueOrDefault(snapshot.Name);
        var present = write is null ? "it has no bound claim now; any files in its volume are moved aside" : Stored;
        if (volumes.WhyStagedLate(snapshot.Name) is { } why)
        {
            return $"{present}; it is restored while the application is DOWN, because {why}";
        }

        if (write is not { IsInPlace: true })
        {
            return $"{present}; a whole copy is staged before the stop";
        }

        var recovery = HasDatabase(volumes, snapshot)
            ? "; a second copy of its database does not fit, so that recovers while it is DOWN"
            : "";
        if (write is not { Different: { } different, Room: { } room })
        {
            return $"{Stored}; no pod has mounted it, so what differs is found and written after the stop";
        }

        var parts =
            different <= room
                ? "and are staged before the stop"
                : $"up to {HumanText.Size(room)} are staged before the stop, and the rest is written in place while it is DOWN";
        return $"{Stored}; files of about {HumanText.Size(different)} differ, {parts}{recovery}";
    }

    /// <summary>The short form of a decision about a volume.</summary>
    /// <param name="hasReason">Whether the reason says what becomes of data that the volume has.</param>
    public static Decision About(this Decision decision, VolumeSnapshot snapshot, bool hasReason) =>
        decision.Briefly(VolumesReport.NameOf(snapshot.Name), hasReason ? $"{decision.Value}; {decision.Why}" : null);

    public static Decision Downtime(VolumesRestorePlan volumes)
    {
        var rate = volumes.BytesPerSecond ?? RestoreTimes.AssumedRate;
        var seconds = FixedSeconds + volumes.Snapshots().Sum(snapshot => SecondsOf(volumes, snapshot, rate));
        return new Decision(
            "downtime",
            $"about {HumanText.Rough(TimeSpan.FromSeconds(seconds))}, and the restart of its pods",
            $"at {HumanText.Size((long)rate)}/s from the store, {(volumes.BytesPerSecond is null ? "which no proof has measured" : "as in the last proof")}"
        ).Briefly();
    }

    private static double SecondsOf(VolumesRestorePlan volumes, VolumeSnapshot snapshot, double rate)
    {
        var write = volumes.Writes.GetValueOrDefault(snapshot.Name);
        var isLate = volumes.WhyStagedLate(snapshot.Name) is not null;
        var listing = snapshot.Files * SecondsPerFile;
        if (!isLate && write is not { IsInPlace: true })
        {
            return listing;
        }

        var log = volumes
            .Databases.Where(database => database.First.Name == snapshot.Name)
            .Sum(database => database.Log?.Replay?.Bytes ?? 0);
        var different = write?.Different ?? snapshot.Bytes;
        var written = isLate ? different : Math.Max(0, different - (write!.Room ?? 0));
        return listing + ((written + log) / rate) + (2 * written / DiskBytesPerSecond);
    }

    private static bool HasDatabase(VolumesRestorePlan volumes, VolumeSnapshot snapshot) =>
        volumes.Databases.Any(database => database.Volumes.Contains(snapshot.Name));
}
