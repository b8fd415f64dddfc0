using System.Globalization;
using Dr.Leases;
using Dr.Manifests;
using Dr.Retention;
using Dr.Segments;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Google.Protobuf;
using EtcdClient = Dr.Sources.Etcd.Client.EtcdMember;

namespace Dr.Restore.Tests;

/// <summary>Following a real etcd, and reading it back at a moment.</summary>
public sealed class ContinuousEtcdTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_replayed_snapshot_has_the_hash_of_the_cluster_and_stock_etcdutl_restores_it()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        using var client = Connect(etcd);
        await etcd.Gateway.PutAsync("/old", "in the point", Cancellation);
        await lab.BackUpAsync();
        // Written before the watch starts, these arrive as one response in several fragments.
        for (var number = 0; number < 4; number++)
        {
            await client.TransactAsync(
                new TxnRequest { Success = { Put($"/large/{number}a", 600_000), Put($"/large/{number}b", 600_000) } },
                Cancellation
            );
        }

        await client.CompactAsync(2, Cancellation);
        lab.Follow();
        var lease = (await etcd.ExecAsync(["lease", "grant", "3600"], Cancellation)).Succeeded().Output.Split(' ')[1];
        (await etcd.ExecAsync(["put", "/leased", "yes", $"--lease={lease}"], Cancellation)).Succeeded();
        (await etcd.ExecAsync(["del", "--prefix", "/large/1"], Cancellation)).Succeeded();
        await client.TransactAsync(
            new TxnRequest { Success = { Enumerable.Range(0, 100).Select(number => Put($"/small/{number}", 12_000)) } },
            Cancellation
        );
        await etcd.Gateway.PutAsync("/old", "changed", Cancellation);
        var revision = await etcd.Gateway.RevisionAsync(Cancellation);
        await lab.CaughtUpAsync();
        await etcd.Gateway.DeleteAsync("/old", Cancellation);
        await lab.CaughtUpAsync();

        await lab.RestoreAsync(0, "fetch", "latest", "--at-revision", $"{revision}", "--to", "out");

        var file = lab.Lab.PathOf("out/etcd/snapshot.db");
        var live = await client.HashKvAsync(revision, Waiting.WaitTimeout, Cancellation);
        Assert.Equal(live.Hash, SnapshotHash.OfSource(file, revision, live.CompactRevision, Cancellation).Hash);
        var facts = SnapshotInspector.Inspect(file, Cancellation);
        Assert.Equal((revision, 108, 1), (facts.Revision, facts.LiveKeys, facts.Leases));
        var etcdutl = StockTools.Etcdutl(EtcdVersion.V35);
        (await StockTools.RunAsync(etcdutl, ["snapshot", "status", file], cancellationToken: Cancellation)).Succeeded();
        (
            await StockTools.RunAsync(
                etcdutl,
                ["snapshot", "restore", file, "--data-dir", lab.Lab.PathOf("data")],
                cancellationToken: Cancellation
            )
        ).Succeeded();
        var report = await lab.ProveAsync(await BackUpAndFollowOnAsync(lab));
        Assert.Empty(report.Findings);
        Assert.Single(report.Covered);
    }

    [Fact, Slow]
    public async Task Nothing_is_lost_to_a_leader_change_a_store_outage_or_a_takeover()
    {
        await using var etcd = await StartAsync(3);
        await using var lab = Lab(etcd);
        await lab.BackUpAsync();
        lab.Follow(new Instance("one"));
        var before = await PutAsync(lab, etcd, "before");
        lab.Follow(new Instance("two"));

        // Each member goes down once: the leader, and the one that Dr watches.
        for (var member = 0; member < 3; member++)
        {
            await etcd.KillMemberAsync(member, Cancellation);
            await lab.CaughtUpAsync();
            await etcd.StartMemberAsync(member, cancellationToken: Cancellation);
            await PutAsync(lab, etcd, $"member-{member}");
        }

        Assert.Equal("one", lab.Newest.By.Host);
        lab.IsStoreDown = true;
        await etcd.Gateway.PutAsync("/k/outage", "-", Cancellation);
        await lab.UntilAsync("a write fails", () => lab.Failures.Any(failure => failure is IOException));
        lab.IsStoreDown = false;
        await lab.StopAsync(1);
        await PutAsync(lab, etcd, "takeover");

        Assert.Equal("two", lab.Newest.By.Host);
        Assert.Equal(["before"], await KeysAsync(lab, before));
        Assert.Equal(["before", "member-0", "member-1", "member-2", "outage", "takeover"], await KeysAsync(lab, "now"));
    }

    [Fact]
    public async Task A_store_that_is_unmounted_and_mounted_again_has_no_hole_in_its_chain()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        var empty = new InMemoryObjectStore();
        await lab.BackUpAsync();
        lab.Follow();
        await PutAsync(lab, etcd, "before");

        lab.MountPoint = empty;
        var written = lab.Newest.Number;
        await etcd.Gateway.PutAsync("/k/unmounted", "-", Cancellation);
        await lab.UntilAsync(
            "the follower writes or fails",
            () => !lab.Failures.IsEmpty || lab.Newest.Number > written + 1
        );
        lab.MountPoint = null;
        var after = await PutAsync(lab, etcd, "mounted");

        Assert.Equal(["before", "mounted", "unmounted"], await KeysAsync(lab, after));
    }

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

    private static Task<EtcdCluster> StartAsync(int members) =>
        EtcdCluster.StartAsync(new EtcdClusterOptions { Members = members }, Cancellation);

    private static FollowFixture Lab(EtcdCluster etcd) =>
        new($"etcd: {{endpoints: [{string.Join(", ", etcd.Endpoints)}]}}");

    private static EtcdClient Connect(EtcdCluster etcd) =>
        new(
            new Uri(etcd.Endpoints[0]),
            new EtcdConnectionOptions { Endpoints = [], CallTimeout = Waiting.WaitTimeout },
            TimeProvider.System
        );

    private static RequestOp Put(string key, int size) =>
        new()
        {
            RequestPut = new PutRequest
            {
                Key = ByteString.CopyFromUtf8(key),
                Value = ByteString.CopyFrom(new byte[size]),
            },
        };

    private static async Task<string> PutAsync(FollowFixture lab, EtcdCluster etcd, string name)
    {
        await etcd.Gateway.PutAsync($"/k/{name}", "-", Cancellation);
        return await lab.CaughtUpAsync();
    }

    private static async Task<RecoveryPoint> BackUpAndFollowOnAsync(FollowFixture lab)
    {
        var point = await lab.BackUpAsync();
        await lab.CaughtUpAsync();
        return point;
    }

    private static async Task<IEnumerable<string>> KeysAsync(FollowFixture lab, string moment) =>
        (await lab.RestoreAsync(0, "ls", "latest", "etcd:/k/", "--at", moment, "--json")).Json["items"]!
            .AsArray()
            .Select(item => $"{item!["name"]}"[3..]);

    private sealed class Instance(string host) : ILeaseHolders
    {
        public LeaseHolder Current => new(host, "", 1, 1);

        public bool IsCertainlyDead(LeaseHolder holder) => false;
    }

    [Fact, Slow]
    public async Task While_the_source_is_down_a_retry_sends_no_request_to_the_store()
    {
        await using var etcd = await StartAsync(1);
        await using var lab = Lab(etcd);
        var store = new CountingObjectStore(lab.Lab.Points.Store);
        lab.MountPoint = store;
        await lab.BackUpAsync();
        lab.Follow();
        await lab.CaughtUpAsync();

        await etcd.StopMemberAsync(0, Cancellation);
        await lab.UntilAsync("it has retried", () => lab.Failures.Count >= 3);
        store.TakeCount();
        await lab.UntilAsync("it has retried more", () => lab.Failures.Count >= 9);

        // Once a minute it reads the end of the chain, with three requests.
        Assert.InRange(store.TakeCount(), 0, 3);
        await etcd.StartMemberAsync(0, cancellationToken: Cancellation);
        await lab.CaughtUpAsync();
    }
}
