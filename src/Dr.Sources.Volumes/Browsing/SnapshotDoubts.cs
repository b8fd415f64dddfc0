using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>Why a snapshot may differ from its volume at the time of the point. Pure.</summary>
internal static class SnapshotDoubts
{
    public static IEnumerable<string> Of(VolumeSnapshot snapshot)
    {
        if (snapshot.IsStale || snapshot.IsPending)
        {
            yield return $"{snapshot.Name} was not copied for this point; its files are from {HumanText.Time(snapshot.CapturedAt)}";
        }

        if (snapshot.Fallback is { } fallback)
        {
            yield return $"the files of {snapshot.Name} are from {HumanText.Time(snapshot.CapturedAt)}, because {fallback}";
        }
        if (snapshot is { IsDamaged: false, Doubt: { } doubt })
        {
            yield return $"{snapshot.Name}: {doubt}";
        }
        foreach (var database in (snapshot.Databases ?? []).Where(database => database.Logged is not null))
        {
            yield return $"the files of {database} in {snapshot.Name} are from {HumanText.Time(database.CopiedAt!.Value)}; only a restore and `dr-restore sql` replay its log";
        }

        if (snapshot.IsIncomplete)
        {
            yield return $"the backup could not read all files of {snapshot.Name}";
        }

        if (snapshot.Inconsistency is { } inconsistency)
        {
            yield return $"{snapshot.Name} is not of one moment: {inconsistency}";
        }
    }
}
