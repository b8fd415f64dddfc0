using Dr.Manifests;
using Dr.Sources.Etcd.Client;
using Dr.Testing.Servers;
using EtcdClient = Dr.Sources.Etcd.Client.EtcdMember;

namespace Dr.Restore.Tests;

/// <summary>Starts, changes and reads back an etcd that Dr follows.</summary>
internal static class FollowedEtcd
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static Task<EtcdCluster> StartAsync(int members) =>
        EtcdCluster.StartAsync(new EtcdClusterOptions { Members = members }, Cancellation);

    public static FollowFixture Lab(EtcdCluster etcd) =>
        new($"etcd: {{endpoints: [{string.Join(", ", etcd.Endpoints)}]}}");

    public static EtcdClient Connect(EtcdCluster etcd) =>
        new(
            new Uri(etcd.Endpoints[0]),
            new EtcdConnectionOptions { Endpoints = [], CallTimeout = Waiting.WaitTimeout },
            TimeProvider.System
        );

    public static async Task<string> PutAsync(FollowFixture lab, EtcdCluster etcd, string name)
    {
        await etcd.Gateway.PutAsync($"/k/{name}", "-", Cancellation);
        return await lab.CaughtUpAsync();
    }

    public static async Task<RecoveryPoint> BackUpAndFollowOnAsync(FollowFixture lab)
    {
        var point = await lab.BackUpAsync();
        await lab.CaughtUpAsync();
        return point;
    }

    public static async Task<IEnumerable<string>> KeysAsync(FollowFixture lab, string moment) =>
        (await lab.RestoreAsync(0, "ls", "latest", "etcd:/k/", "--at", moment, "--json")).Json["items"]!
            .AsArray()
            .Select(item => $"{item!["name"]}"[3..]);
}
