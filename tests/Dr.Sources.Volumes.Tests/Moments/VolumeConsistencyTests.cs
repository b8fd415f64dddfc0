using Dr.Errors;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;

namespace Dr.Sources.Volumes.Tests.Moments;

public sealed class VolumeConsistencyTests
{
    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Unchanged_files_without_a_moment_are_a_warning_if_other_data_is_newer(
        bool hasOtherClaim,
        bool hasLaterDatabase,
        bool isWarning
    )
    {
        var wanted = new WantedVolume(new ClusterVolume([]) { Claim = "shop/data" }, "node1", null, null)
        {
            SharesMoment = hasOtherClaim,
        };
        var database = new FoundDatabase(BuiltInEngines.Catalog.Named("SQLite"), "app.db");
        string[] copied = hasLaterDatabase ? ["app.db"] : [];
        var result = new CopyResult(wanted, PlanningTests.Snapshot("data", "node1"), null)
        {
            Scan = new FileScan([database], ["app.db-shm", .. copied]),
            FileCopies = copied.ToDictionary(path => path, _ => DateTimeOffset.UnixEpoch),
            MomentFailure = new SourceUnavailableException("its changed files do not fit", "add space"),
        };

        Assert.Equal(isWarning, VolumeConsistency.Record(result, [], []).Fresh!.Inconsistency is not null);
    }
}
