using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Which files a run has restored, and which of their databases are not known to serve. Pure.</summary>
internal static class VolumesEffect
{
    public static PartEffect Of(RestorePlan plan, RestoreReport report)
    {
        // Without its claims, the run is not the restore of an application.
        return plan.Claims is null
            ? new(HasWritten: report.Volumes is { RestoredVolumes.Count: > 0 })
            : Of(report.Volumes, report.Rows);
    }

    internal static PartEffect Of(VolumesObservation? seen, IReadOnlyList<RestoreItem> rows) =>
        new(HasWritten: seen is { RestoredVolumes.Count: > 0 })
        {
            Checks = [.. seen?.Databases?.Where(database => database.IsServing != true).Select(ProblemOf) ?? []],
            FilesAsOf = rows.Where(row =>
                    row.Part == VolumesFacts.Source && seen?.Consistency?.Any(volume => volume.Name == row.Name) == true
                )
                .Min(row => row.Moment),
        };

    private static ApplicationHealth ProblemOf(DatabaseObservation database) =>
        database.IsServing is null
            ? new(ApplicationState.NotChecked, $"the database {database.Name} was not queried")
            : new(ApplicationState.DoesNotWork, $"the database {database.Name} does not serve");
}
