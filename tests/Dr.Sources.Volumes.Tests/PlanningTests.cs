using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Tests;

public sealed class PlanningTests
{
    private static readonly Inventory s_inventory = new(
        ClusterName.Parse("prod"),
        [new HostEntry("new", "192.0.2.1", HostEntry.OverSsh, "/var/lib/dr")]
    )
    {
        Volumes = new VolumesInventory { Nodes = new Dictionary<string, string> { ["old"] = "new" } },
    };

    [Fact]
    public void A_rebuild_moves_the_volumes_of_a_replaced_node_keeps_data_on_a_surviving_one_and_names_the_rest()
    {
        var plan = VolumesPlanner.ForRebuild(
            s_inventory,
            [Snapshot("a", "old"), Snapshot("b", "new"), Snapshot("c", "other")]
        );

        Assert.Equal(
            [("a", "new", false), ("b", "new", true)],
            plan.Targets.Select(target => (target.Volume, target.Host, plan.KeepsExisting(target)))
        );
        Assert.Equal("c", Assert.Single(plan.Homeless).Volume);
    }

    [Fact]
    public void A_rebuild_keeps_a_volume_whose_storage_the_inventory_declares_as_surviving()
    {
        var inventory = s_inventory with { Volumes = new VolumesInventory { Reattach = ["external"] } };

        var plan = VolumesPlanner.ForRebuild(
            inventory,
            [Snapshot("a", "old") with { MountedType = "csi", StorageClass = "external" }]
        );

        Assert.True(VolumeItems.IsSurvival(Assert.Single(plan.Skipped)));
    }

    [Theory]
    [InlineData(ClaimBinding.Reattach, true, true, false)]
    [InlineData(ClaimBinding.Reattach, true, false, false)]
    [InlineData(ClaimBinding.Reattach, false, true, true)]
    [InlineData(ClaimBinding.Create, false, true, false)]
    public void A_retained_volume_is_mounted_before_it_counts_as_kept(
        ClaimBinding binding,
        bool hasSurvived,
        bool keepsFiles,
        bool isDoubtful
    )
    {
        var claim = new PlannedClaim("shop/a", "shop/a", binding, "a")
        {
            HasSurvived = hasSurvived,
            Content = JsonNode
                .Parse("""{"metadata": {"name": "a"}, "spec": {"csi": {"driver": "disks"}}}""")!
                .AsObject(),
        };

        var plan = ClaimTargets.Plan(
            new() { KeepsFiles = keepsFiles },
            [(claim, Snapshot("a", "old"))],
            new([], new Dictionary<string, JsonObject>(), []),
            []
        );

        var fill = Assert.Single(plan.Fills);
        Assert.Equal(
            (FillMode.RetainedStorage, "a", !keepsFiles, isDoubtful),
            (fill.Mode, fill.Volume, fill.Replaces, fill.IsRecreated)
        );
        Assert.Empty(plan.Skipped);
    }

    [Theory]
    [InlineData("""{"nfs": {"server": "s", "path": "/x/a/"}}""", true)]
    [InlineData("""{"nfs": {"server": "s", "path": "/x/a/inner"}}""", true)]
    [InlineData(
        """{"csi": {"driver": "nfs", "volumeHandle": "1", "volumeAttributes": {"server": "s", "share": "/x", "subdir": "a"}}}""",
        true
    )]
    [InlineData("""{"nfs": {"server": "s", "path": "/x"}}""", false)]
    [InlineData("""{"nfs": {"server": "s", "path": "/x/ab"}}""", false)]
    [InlineData("""{"nfs": {"server": "t", "path": "/x/a"}}""", false)]
    [InlineData("""{"hostPath": {"path": "/x/a"}}""", false)]
    public void A_volume_shares_its_storage_with_one_in_the_same_directory_or_below(string other, bool expected)
    {
        static ClusterVolume Volume(string spec) => new(new JsonObject { ["spec"] = JsonNode.Parse(spec) });

        Assert.Equal(expected, Volume("""{"nfs": {"server": "s", "path": "/x/a"}}""").Covers(Volume(other)));
    }

    [Theory]
    [InlineData("/srv/a")]
    [InlineData("/srv/a/inner")]
    public void Two_volumes_are_never_restored_over_each_other(string path) =>
        Assert.Equal(
            ErrorCode.Usage,
            Assert
                .Throws<DrException>(() =>
                    VolumesPlanner.ForRebuild(
                        s_inventory,
                        [Snapshot("a", "old"), Snapshot("b", "new") with { Path = path }]
                    )
                )
                .Code
        );

    [Fact]
    public void A_released_volume_does_not_block_the_one_that_has_taken_its_directory()
    {
        var bound = Snapshot("a", "old");

        var plan = VolumesPlanner.ForRebuild(s_inventory, [bound with { Name = "_/former", Volume = "former" }, bound]);

        Assert.Equal(bound, Assert.Single(plan.Targets).Snapshot);
    }

    [Theory]
    [InlineData("PersistentVolumeClaim/shop/a", "a")]
    [InlineData("PersistentVolume/b", "b")]
    [InlineData("namespace/shop", "ab")]
    public void A_selection_names_claims_volumes_or_a_namespace(string entry, string expected) =>
        Assert.Equal(
            expected,
            string.Concat(
                VolumeSelection
                    .Choose(new() { Select = [entry] }, [Snapshot("a", "old"), Snapshot("b", "old")])
                    .Select(snapshot => snapshot.Volume)
            )
        );

    [Fact]
    public void A_selection_that_matches_nothing_is_refused() =>
        Assert.Equal(
            ErrorCode.Usage,
            Assert
                .Throws<DrException>(() =>
                    VolumeSelection.Choose(new() { Select = ["kind=ConfigMap"] }, [Snapshot("a", "old")])
                )
                .Code
        );

    [Fact]
    public void A_moved_volume_without_an_affinity_gets_one_before_its_pod_can_be_scheduled_elsewhere()
    {
        var plan = RestorePlan.Begin(
            RunId.New(TimeProvider.System, new SystemRandomSource()),
            new RestoreOrigin(null),
            s_inventory,
            DateTimeOffset.UnixEpoch
        );

        var steps = RebuildSteps.For(
            plan,
            VolumesPlanner.ForRebuild(s_inventory, [Snapshot("a", "old") with { IsPinned = false }])
        );

        Assert.Equal(
            RebuildSteps.Pin,
            Assert.Single(steps, step => step.HoldsUp.Contains(PlanBarrier.ReadyToReschedule)).Id
        );
    }

    [Fact]
    public void Daily_proofs_read_all_data_within_30_days_and_restore_from_every_volume()
    {
        var days = Enumerable.Range(1000, 30).Select(day => new ProofRotation(day)).ToList();
        var snapshots = Enumerable.Range(0, 90).Select(number => Snapshot($"{number}", "old")).ToList();

        Assert.Equal(
            Enumerable.Range(1, 30).Select(part => $"{part}/30").ToHashSet(),
            days.Select(day => day.PartOf(1L << 40)).ToHashSet()
        );
        Assert.Equal(90, days.SelectMany(day => day.Volumes(snapshots)).Distinct().Count());
        Assert.Equal("1/1", days[0].PartOf(1 << 20));
    }

    [Theory]
    [InlineData(100L << 30, "1/30")]
    [InlineData(11L << 30, "1/100")]
    [InlineData(1L << 30, "0.048828125%")]
    public void A_proof_reads_less_if_the_bandwidth_allows_less(long limit, string part) =>
        Assert.Equal(part, new ProofRotation(0, limit).PartOf(1L << 40));

    [Theory]
    [InlineData("parts of /srv/a not found in the repository index; storing the file again", true)]
    [InlineData("incomplete metadata for /srv/a: xattr.list /srv/a: no such file or directory", true)]
    [InlineData("read /srv/a: input/output error", false)]
    public void A_snapshot_is_incomplete_if_restic_could_not_read_a_file(string error, bool isComplete)
    {
        var output = $$"""
            {"message_type":"error","error":{"message":"{{error}}"},"during":"archival","item":"/srv/a"}
            {"message_type":"exit_error","code":3,"message":"Warning: at least one source file could not be read"}
            """;

        Assert.Equal(isComplete, ResticOutput.IsComplete(new(ResticOutput.SomeFilesUnread, "", output)));
    }

    internal static VolumeSnapshot Snapshot(string name, string node) =>
        new()
        {
            Name = $"shop/{name}",
            Volume = name,
            Uid = name,
            Node = node,
            IsPinned = true,
            Path = $"/srv/{name}",
            SnapshotPath = $"/srv/{name}",
            Snapshot = new string('0', 64),
            CapturedAt = DateTimeOffset.UnixEpoch,
            Files = 1,
            Bytes = 1,
            AddedBytes = 1,
        };
}
