using Dr.Leases;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Google.Protobuf;
using static Dr.Restore.Tests.FollowedEtcd;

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

    private static RequestOp Put(string key, int size) =>
        new()
        {
            RequestPut = new PutRequest
            {
                Key = ByteString.CopyFromUtf8(key),
                Value = ByteString.CopyFrom(new byte[size]),
            },
        };

    private sealed class Instance(string host) : ILeaseHolders
    {
        public LeaseHolder Current => new(host, "", 1, 1);

        public bool IsCertainlyDead(LeaseHolder holder) => false;
    }
}
