using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Tests;

public sealed class WritePlannerTests
{
    private const long GiB = 1 << 30;

    [Fact]
    public void Volumes_on_one_disk_share_half_of_its_free_space_and_the_smallest_difference_goes_first()
    {
        var disk = new DiskSpace("1", 100 * GiB, 20 * GiB, 1000);

        var writes = WritePlanner.Plan(
            new(false, [], []),
            [
                Volume("large", disk, new(40 * GiB, 40 * GiB, 30 * GiB)),
                Volume("small", disk, new(40 * GiB, 40 * GiB, GiB)),
            ]
        );

        Assert.Equal((GiB, 9 * GiB), (writes["shop/small"].Room!.Value, writes["shop/large"].Room!.Value));
    }

    [Fact]
    public void A_sixth_of_the_disk_of_a_node_stays_free()
    {
        var disk = new DiskSpace("1", 120 * GiB, 24 * GiB, 1000) { IsNodeDisk = true };

        var writes = WritePlanner.Plan(new(false, [], []), [Volume("data", disk, new(40 * GiB, 40 * GiB, 30 * GiB))]);

        Assert.Equal(4 * GiB, writes["shop/data"].Room);
    }

    [Theory]
    [InlineData(true, false, 40, null)]
    [InlineData(true, false, 59, null)]
    [InlineData(true, false, 61, "has 20.0 GiB free, and needs 21.0 GiB")]
    [InlineData(true, true, 55, "evict")]
    [InlineData(false, false, 9, null)]
    [InlineData(false, false, 11, "the old files that stay")]
    public void Only_growth_needs_space_if_the_present_files_are_stored(
        bool isStored,
        bool hasKubelet,
        long wanted,
        string? problem
    )
    {
        var disk = new DiskSpace("1", 100 * GiB, 20 * GiB, 1000) { HasKubelet = hasKubelet };
        var volume = Volume("data", disk, new(wanted * GiB, 40 * GiB, wanted * GiB)) with { IsStored = isStored };

        var shortage = WritePlanner.FindShortage([volume]);

        Assert.Matches(problem ?? "^$", shortage?.Message ?? "");
    }

    private static VolumeDestination Volume(string name, DiskSpace disk, VolumeEstimate estimate) =>
        new(PlanningTests.Snapshot(name, "a"), $"shop/{name}", new("a", $"/srv/{name}", disk, estimate) { Files = 1 })
        {
            IsStored = true,
        };
}
