using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests;

/// <summary>A state is written as its number of files, followed by its databases as <c>ENGINE:VERSION:IDENTITY</c>.</summary>
public sealed class VolumeChangeTests
{
    [Theory]
    [InlineData("3, 0, 0, 1, 0", "warning normal normal normal")]
    [InlineData("99, 1", "normal")]
    [InlineData("1000, 500, 499", "normal warning")]
    [InlineData("1000, 800, 1200, 700, 601, 599", "normal normal normal normal warning")]
    [InlineData("5, 0, 3000, 0", "warning normal warning")]
    [InlineData("1000, 400, 0", "warning warning")]
    [InlineData("1000, 400, 900, 350, 900, 3", "warning normal normal normal warning")]
    [InlineData("900 PostgreSQL:15:a, 5", "critical")]
    [InlineData("900 PostgreSQL:15:a, 900 PostgreSQL:15:b", "critical")]
    [InlineData("900 PostgreSQL:15:a, 900 Redis::", "critical")]
    [InlineData(
        "900 PostgreSQL:15:a, 900 PostgreSQL:15:, 900 PostgreSQL:15:a, 900 PostgreSQL:17:b",
        "normal normal normal"
    )]
    [InlineData("9 MySQL::, 9 MariaDB::, 0 MariaDB::", "normal critical")]
    [InlineData("9 SQLite:: Redis::, 9 Redis::", "normal")]
    [InlineData("9 SQLite::, 8", "critical")]
    public void Each_state_of_one_volume_is_judged_against_the_last(string states, string expected)
    {
        var snapshots = states.Split(", ").Select(Snapshot).ToList();
        var earlier = snapshots[0];
        var verdicts = new List<string>();
        foreach (var fresh in snapshots.Skip(1))
        {
            var change = new VolumeChange(Wanted(earlier), earlier, fresh, BuiltInEngines.Catalog);
            verdicts.Add(VerdictOf(change));
            var life = change.DescribeLoss() is { } what ? new ClaimLife(default) { Loss = new(what, "") } : null;
            earlier = change.Continue(life, RecoveryPointId.Parse("20270101T020000Z-000000")).WithoutLoss();
        }

        Assert.Equal(expected, string.Join(' ', verdicts));
    }

    [Theory]
    [InlineData("10", "5", "normal")]
    [InlineData("10", "4", "warning")]
    [InlineData("900 PostgreSQL:15:a", "900 PostgreSQL:15:a", "normal")]
    [InlineData("900 PostgreSQL:15:a", "900 PostgreSQL:15:b", "warning")]
    public void A_claim_that_was_created_again_is_never_critical(string before, string after, string expected)
    {
        var earlier = Snapshot(before) with { IsOfReplacedVolume = true };

        Assert.Equal(expected, VerdictOf(new(Wanted(earlier), earlier, Snapshot(after), BuiltInEngines.Catalog)));
    }

    [Theory]
    [InlineData("900 PostgreSQL:15:a", false, "normal")]
    [InlineData("900 PostgreSQL:15:b", false, "critical")]
    [InlineData("900 PostgreSQL:15:a", true, "normal")]
    public void After_a_restore_the_restored_state_is_expected(string after, bool isRebuild, string expected)
    {
        var earlier = Snapshot("9000 PostgreSQL:15:b") with { Mounts = isRebuild ? ["/disk"] : [] };
        var mark = new RestoreRecord(
            default,
            BuiltInEngines.Catalog.OutlineOf(Snapshot("900 PostgreSQL:15:a")),
            isRebuild
        );
        var wanted = Wanted(earlier) with { Restore = RestoreRecord.Parse(mark.ToAnnotation()) };

        Assert.Equal(expected, VerdictOf(new(wanted, earlier, Snapshot(after), BuiltInEngines.Catalog)));
    }

    [Fact]
    public void A_loss_names_the_patterns_that_were_added_with_it()
    {
        var earlier = Snapshot("1000") with { LeftOut = ["*.tmp"] };
        var fresh = Snapshot("1") with { LeftOut = ["*.tmp", "/cache"] };

        var loss = new VolumeChange(Wanted(earlier), earlier, fresh, BuiltInEngines.Catalog).DescribeLoss();

        Assert.EndsWith("leave out /cache", loss, StringComparison.Ordinal);
    }

    private static string VerdictOf(VolumeChange change) =>
        change.FindAnomaly(isHalfRestored: false)?.Severity.ToString().ToLowerInvariant()
        ?? (change.DescribeLoss() is null ? "normal" : "warning");

    private static WantedVolume Wanted(VolumeSnapshot earlier) =>
        new(new ClusterVolume(new JsonObject()) { Claim = earlier.Name }, earlier.Node, earlier, null);

    private static VolumeSnapshot Snapshot(string state)
    {
        var words = state.Split(' ');
        var files = long.Parse(words[0], System.Globalization.CultureInfo.InvariantCulture);
        var databases =
            from word in words[1..]
            let parts = word.Split(':')
            select new SnapshotDatabase(parts[0], "", Consistency.Database)
            {
                Version = parts[1],
                Identity = parts[2].Length == 0 ? null : parts[2],
            };
        return new()
        {
            Name = "shop/data",
            Volume = "data",
            Uid = "1",
            Node = "a",
            IsPinned = true,
            Path = "/data",
            SnapshotPath = "/data",
            Snapshot = state,
            CapturedAt = default,
            Files = files,
            Bytes = files * 1000,
            AddedBytes = 0,
            Databases = [.. databases],
        };
    }
}
