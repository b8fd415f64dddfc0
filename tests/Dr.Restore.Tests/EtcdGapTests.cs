using System.Globalization;
using Dr.Retention;
using Dr.Segments;
using Dr.Sources.Etcd;
using Dr.Testing.Points;
using static Dr.Restore.Tests.FollowedEtcd;

namespace Dr.Restore.Tests;

/// <summary>Gaps and damage in the stored changes of a real etcd, and their retention.</summary>
public sealed class EtcdGapTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_compaction_is_a_gap_whose_moments_are_refused_and_expired_segments_are_pruned()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        using var client = Connect(etcd);
        var first = await lab.BackUpAsync();
        lab.Follow();
        var before = await PutAsync(lab, etcd, "before");
        await lab.StopAsync();
        await etcd.Gateway.PutAsync("/k/missed", "1", Cancellation);
        await etcd.Gateway.PutAsync("/k/missed", "2", Cancellation);
        var missed = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        await client.CompactAsync(await etcd.Gateway.RevisionAsync(Cancellation), Cancellation);

        lab.Follow();
        await lab.UntilAsync("a point is requested", () => lab.WantsPoint);
        Assert.Contains("compacted", lab.Newest.Gap, StringComparison.Ordinal);
        var second = await lab.BackUpAsync();
        var after = await PutAsync(lab, etcd, "after");
        await lab.StopAsync();

        Assert.Contains(
            ", and ",
            (await lab.RestoreAsync(10, "ls", "latest", "etcd", "--at", missed)).Error,
            StringComparison.Ordinal
        );
        Assert.Equal(["before"], await KeysAsync(lab, before));
        Assert.Equal(["after", "before", "missed"], await KeysAsync(lab, after));
        Assert.Equal(2, (await lab.RestoreAsync(0, "list", "--json")).Json["covered"]!.AsArray().Count);

        var points = lab.Lab.Points;
        var retention = new SegmentRetention(
            points.Layout,
            new SegmentReader(points.Store, points.Layout, [points.SigningKey.Public]),
            (_, manifest) => new EtcdModule().Changes.PositionOf(manifest)
        );
        var listing = await points.Catalog.ListAsync(Cancellation);
        var young = await retention.PlanAsync(listing, ApplicationNeeds.None, [], second.StartedAt, Cancellation);
        Assert.Equal([(first.Id, 1L), (second.Id, 1L)], young.Select(chain => (chain.Base!.Value, chain.FirstKept)));
        var late = second.StartedAt.AddHours(1);
        // An application, or the last state of a replaced cluster, keeps an expired chain.
        var needed = await retention.PlanAsync(listing, new([], [("etcd", first.Id)]), [], late, Cancellation);
        var replaced = await retention.PlanAsync(
            listing,
            ApplicationNeeds.None,
            [new("uid", first.Id)],
            late,
            Cancellation
        );
        Assert.Equal([young[0].FirstKept, young[0].FirstKept], [needed[0].FirstKept, replaced[0].FirstKept]);
        await retention.RemoveAsync(
            points.Store,
            await retention.PlanAsync(listing, ApplicationNeeds.None, [], late, Cancellation),
            second.StartedAt,
            Cancellation
        );
        await lab.RestoreAsync(10, "ls", "latest", "etcd", "--at", before);
        Assert.Equal(["after", "before", "missed"], await KeysAsync(lab, after));
    }

    [Fact]
    public async Task A_changed_missing_or_reordered_segment_is_damage_and_earlier_moments_still_restore()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        var first = await lab.BackUpAsync();
        lab.Follow();
        var before = await PutAsync(lab, etcd, "before");
        await lab.CaughtUpAsync();
        var intact = lab.Segments().Length;
        var after = await PutAsync(lab, etcd, "after");
        var second = await BackUpAndFollowOnAsync(lab);
        await lab.StopAsync();
        var segment = lab.Segments().Skip(intact).MaxBy(path => new FileInfo(path).Length)!;
        var bytes = await File.ReadAllBytesAsync(segment, Cancellation);
        byte[]?[] damages =
        [
            [.. bytes[..^1], (byte)(bytes[^1] ^ 1)],
            [.. bytes[..30], (byte)(bytes[30] ^ 1), .. bytes[31..]],
            await File.ReadAllBytesAsync(lab.Segments()[^1], Cancellation),
            null,
        ];

        foreach (var damage in damages)
        {
            File.Delete(segment);
            await (damage is null ? Task.CompletedTask : File.WriteAllBytesAsync(segment, damage, Cancellation));

            await lab.RestoreAsync(4, "ls", $"{first.Id}", "etcd", "--at", after);
            Assert.Equal(["before"], await KeysAsync(lab, before));
            var finding = Assert.Single((await lab.ProveAsync(second)).Findings);
            Assert.Equal("continuous.damaged", finding.Code);
            Assert.Contains("`dr-service backup ", finding.Hint, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_chain_without_an_intact_segment_is_a_gap_and_a_date_does_not_select_a_suspect_base()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        var point = await lab.BackUpAsync();
        lab.Follow();
        await lab.CaughtUpAsync();
        await lab.StopAsync();
        Array.ForEach(lab.Segments(), segment => File.WriteAllText(segment, "overwritten"));

        lab.Follow();
        await lab.UntilAsync("a point is requested", () => lab.WantsPoint);
        Assert.Contains("damaged", lab.Found?.Gap, StringComparison.Ordinal);

        var points = lab.Lab.Points;
        await points.Store.DeleteAsync(points.Layout.InPoint(point.Id, point.Manifest.Contents.Key), Cancellation);
        var day = point.StartedAt.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        var refused = await lab.RestoreAsync(4, "ls", day, "etcd", "--at", "now");
        Assert.Contains("did not pass its last check", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_newer_point_without_etcd_is_skipped_with_a_warning()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        var whole = await lab.BackUpAsync();
        lab.Follow();
        await PutAsync(lab, etcd, "before");
        lab.Lab.Points.Clock.SetUtcNow(TimeProvider.System.GetUtcNow());
        var partial = await lab.Lab.Points.PointAsync(
            new FailingSource("etcd"),
            new BytesSource("files", ("files/one", [1]))
        );
        await lab.CaughtUpAsync();

        var run = await lab.RestoreAsync(0, "ls", "latest", "etcd", "--at", "now");

        Assert.Contains($"using {whole.Id}, because the newer point {partial.Id}", run.Error, StringComparison.Ordinal);
        Assert.Contains("/k/before", run.Out, StringComparison.Ordinal);
    }
}
