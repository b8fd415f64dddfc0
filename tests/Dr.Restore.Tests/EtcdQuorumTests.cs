using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Client;
using Dr.Testing;
using Dr.Testing.Servers;
using EtcdClient = Dr.Sources.Etcd.Client.EtcdMember;

namespace Dr.Restore.Tests;

/// <summary>A member without quorum still responds, and its keyspace looks idle.</summary>
[Slow]
public sealed class EtcdQuorumTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_without_quorum_covers_no_time_and_ends_its_watch()
    {
        await using var etcd = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 3 }, Cancellation);
        await using var follower = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        await follower.BackUpAsync();
        follower.Follow();
        await follower.CaughtUpAsync();
        using var member = new EtcdClient(
            new Uri(etcd.Endpoints[0]),
            new EtcdConnectionOptions { Endpoints = [], CallTimeout = Waiting.WaitTimeout },
            TimeProvider.System
        );
        await using var inbox = new WatchInbox(member, 1_000, TimeProvider.System);
        Assert.True((await inbox.ReadAsync(Waiting.WaitTimeout, Cancellation))!.Response.Created);

        await etcd.PauseMemberAsync(1, Cancellation);
        await etcd.PauseMemberAsync(2, Cancellation);
        var cut = TimeProvider.System.GetUtcNow();

        await Assert.ThrowsAsync<EtcdException>(() => inbox.ReadAsync(TimeSpan.FromSeconds(30), Cancellation));
        await follower.UntilAsync("the follower fails", () => !follower.Failures.IsEmpty);
        Assert.True(follower.Newest.Until <= cut);
        await Task.WhenAll(etcd.UnpauseMemberAsync(1, Cancellation), etcd.UnpauseMemberAsync(2, Cancellation));
        await follower.CaughtUpAsync();
    }
}
