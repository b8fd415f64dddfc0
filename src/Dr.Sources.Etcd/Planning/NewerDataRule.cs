using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Segments;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Compares the snapshot of a survivor with the store. A member that was cut off before the loss has older data. Pure.</summary>
internal static class NewerDataRule
{
    /// <param name="isFromSurvivors">The user asked for the newest data, and not for a certain file.</param>
    /// <returns>Null if the store has nothing newer.</returns>
    public static Finding? Check(long revision, StoredRevisions stored, bool isFromSurvivors)
    {
        if (stored.Failure is { } failure)
        {
            return new Finding(
                Severity.Notice,
                Codes.Etcd.NotCompared,
                "etcd",
                $"the snapshot was not compared with any point, so newer data may exist: {failure}",
                "if a copy of the store is available, select it with --store NAME"
            );
        }

        if (stored.Revisions.MaxBy(entry => entry.Revision) is not { } newest || newest.Revision <= revision)
        {
            return null;
        }

        var (holder, moment) = newest.IsChanges
            ? ($"the stored changes after point {newest.Point} are", " --at now")
            : ($"point {newest.Point} is", "");
        return new Finding(
            isFromSurvivors ? Severity.Warning : Severity.Notice,
            Codes.Etcd.NewerData,
            "etcd",
            $"{holder} newer: revision {newest.Revision} of {RestoreMoment.Text(newest.Time)}, and this snapshot ends at revision {revision}",
            $"for the newer data, run `dr-restore run {newest.Point}{moment} --inventory FILE --only etcd --in-place`"
        );
    }
}
