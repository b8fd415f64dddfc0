using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>What a restore reports about the files of one volume. Pure.</summary>
internal static class VolumeFindings
{
    public static Finding Failed(RestorePlan plan, VolumeSnapshot snapshot, DrException error)
    {
        // restic's errors may name files, and the evidence of a drill is not encrypted.
        var unsealed = new Finding(
            Severity.Critical,
            Codes.Volumes.RestoreFailed,
            snapshot.Name,
            $"the volume {snapshot.Name} was not restored",
            $"{error.Hint}; then run `dr-restore resume {plan.Run}`"
        )
        {
            IsDamage = error.Code == ErrorCode.Damaged,
        };
        return unsealed with { Message = error.Message, Unsealed = unsealed };
    }

    public static IEnumerable<Finding> Lacks(VolumeSnapshot snapshot, IEnumerable<string> attributes) =>
        attributes.Select(attribute => new Finding(
            Severity.Warning,
            Codes.Volumes.Partial,
            snapshot.Name,
            $"some of its files lack the extended attribute {attribute}, because the target does not accept its value",
            "check that the application may use its files"
        ));

    /// <summary>A warning if old files have stayed inside the volume.</summary>
    /// <param name="places">See <see cref="Planning.VolumesObservation.OldData"/>.</param>
    public static IEnumerable<Finding> OldFiles(VolumeSnapshot snapshot, IEnumerable<string> places) =>
        from place in places
        where Path.GetFileName(place).StartsWith(Databases.FileScan.OldDataPrefix, StringComparison.Ordinal)
        select new Finding(
            Severity.Warning,
            Codes.Volumes.OldData,
            snapshot.Name,
            $"its former files were not stored, so they are in {place}, where the application sees them",
            "move that directory out of the volume, or delete it. A database server may take it for a database, and a web server may serve it"
        );
}
