using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Moments;

/// <summary>Two claims on two nodes are backed up while a <see cref="RandomWriter"/> changes them, and restored with stock restic.</summary>
public sealed class RandomWriteTests(SharedApiServer servers)
{
    // Small inodes have times in whole seconds.
    private const string CoarseDisk =
        "truncate -s 200M disk.img; mkfs.ext4 -q -I 128 disk.img; mkdir disk; mount -o loop disk.img disk";

    // Only hard links have the same random content.
    private const string UnlinkedTwins =
        """find -name 'f*' -size +16c -type f -printf '%i ' -exec md5sum {} ';' | cut -d' ' -f1,2 | sort -u | cut -d' ' -f2 | sort | uniq -d""";

    private const string MoreThanWatches =
        $"seq -f a/{RandomWriter.Idle}/%g $(awk '{{print int($1 < 400000 ? $1 / 5 : 80000)}}' /proc/sys/fs/inotify/max_user_watches) | xargs mkdir";

    [Fact]
    public Task Each_backup_is_a_state_that_the_writer_passed_through() => RunAsync(seed: 1, backups: 2, "true");

    // FUSE stands for the file systems on which Dr uses no events.
    [Theory, Slow]
    [InlineData(2, "true")]
    [InlineData(3, $"{CoarseDisk}; mkdir disk/{{a,b}}; mount --bind disk/a a; mount --bind disk/b b")]
    [InlineData(4, $"{CoarseDisk}; mkdir disk/b; rm b/random; bindfs disk/b b")]
    [InlineData(5, "mount -t tmpfs tmpfs a")]
    [InlineData(6, $"mount -t tmpfs tmpfs a; mkdir a/{RandomWriter.Idle}; {MoreThanWatches}")]
    public Task That_holds_on_each_kind_of_file_system(int seed, string setUp) => RunAsync(seed, backups: 6, setUp);

    private static async Task AssertExistedAsync(
        VolumeFixture lab,
        string point,
        JsonArray snapshots,
        List<WriterState> states
    )
    {
        var moment = (DateTimeOffset)
            Assert.Single(snapshots.DistinctBy(snapshot => $"{snapshot!["moment"]}"))!["moment"]!;
        var atMoment = states.FindLastIndex(state => state.At < moment);
        var matches = new List<int[]>();
        foreach (var (volume, snapshot) in snapshots.Index())
        {
            Assert.Equal("converged", $"{snapshot!["consistency"]}");
            var restored = await StockRestic.RestoreAsync(lab, point, volume: volume);
            var digest = RandomWriter.DigestOf(lab.PathOf(restored));
            Assert.Equal("", await lab.ShellAsync($"cd {restored}; {UnlinkedTwins}"));
            matches.Add([.. Enumerable.Range(0, states.Count).Where(index => states[index].Digests[volume] == digest)]);
            Assert.True(matches[^1].Length > 0, $"{snapshot["name"]} in {point} never had that state");
            Assert.True(matches[^1].Max() >= atMoment, $"{snapshot["name"]} in {point} is older than its moment");
        }

        var between =
            from first in matches[0]
            from second in matches[1]
            select states[(Math.Min(first, second) + 1)..(Math.Max(first, second) + 1)];
        Assert.True(
            between.Any(steps => steps.TrueForAll(step => step.IsAppend)),
            $"the claims in {point} are of two moments"
        );
    }

    private async Task RunAsync(int seed, int backups, string setUp)
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("a");
        await lab.AddAsync("b", node: "b");
        try
        {
            await lab.ShellAsync(setUp);
            var points = new Dictionary<string, JsonArray>();
            var writer = new RandomWriter(seed, [lab.PathOf("a"), lab.PathOf("b")]);
            await using (writer)
            {
                while (points.Count < backups)
                {
                    points[await lab.BackUpAsync()] = await Applications.SnapshotsAsync(lab);
                }
            }

            foreach (var (point, snapshots) in points)
            {
                await AssertExistedAsync(lab, point, snapshots, writer.States);
            }

            await StockRestic.RunAsync(lab, points.Keys.Last(), "stock check");
            await lab.ShellAsync(VolumeFixture.NodeHasOnlyPrograms);
        }
        finally
        {
            await lab.ShellAsync("for point in a b disk; do ! mountpoint -q $point || umount -l $point; done");
        }
    }
}
