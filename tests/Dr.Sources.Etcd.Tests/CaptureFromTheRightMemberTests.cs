using System.Text;
using Dr.Findings;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Members that respond but must not be used as the source.</summary>
public sealed class CaptureFromTheRightMemberTests
{
    [Fact, Slow]
    public async Task A_learner_is_listed_and_never_chosen()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(100));
        await cluster.AddLearnerAsync();

        var captured = await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync();

        // why: a second voter would be preferred to the leader, so only its being a learner keeps etcd2 out
        Assert.Equal("etcd1", captured.Member);
        Assert.Equal("1 of 1", (string)captured.Report.Facts["hashAgreement"]!);
        Assert.True((bool)captured.Report.Facts["members"]![1]!["learner"]!);
        Assert.Empty(captured.Degrading);
    }

    [Fact, Slow]
    public async Task Members_with_an_alarm_are_reported_and_skipped_even_if_that_leaves_only_the_leader()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions());
        var scenario = new CaptureScenario(CaptureScenario.ConnectionTo(cluster));
        var members = (await scenario.CaptureAsync()).Report.Facts["members"]!.AsArray();
        var followers = members.Where(m => !(bool)m!["leader"]!).Select(m => (string)m!["name"]!).ToList();
        foreach (var follower in followers)
        {
            await cluster.RaiseNoSpaceAlarmAsync(IndexOf(follower));
        }

        var captured = await scenario.CaptureAsync();

        Assert.DoesNotContain(captured.Member, followers);
        Assert.Equal(followers, captured.Degrading.Select(f => f.Subject));
        Assert.All(captured.Degrading, f => Assert.Equal(("etcd.alarm", Severity.Critical), (f.Code, f.Severity)));
        Assert.Equal("NOSPACE", (string)captured.Report.Facts["alarms"]![0]!["alarm"]!);
    }

    [Fact]
    public async Task A_member_with_different_data_is_reported_and_one_of_the_majority_is_used()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions());
        var scenario = new CaptureScenario(CaptureScenario.ConnectionTo(cluster));
        await cluster.Gateway.PutAsync("/registry/pods/default/web", "the-value-that-counts");
        var best = (await scenario.CaptureAsync()).Member;
        await CorruptAsync(cluster, IndexOf(best), "the-value-that-counts", "the-value-that-c0unts");

        var captured = await scenario.CaptureAsync();

        Assert.NotEqual(best, captured.Member);
        var finding = Assert.Single(captured.Degrading);
        Assert.Equal(
            ("etcd.hash-mismatch", Severity.Critical, best),
            (finding.Code, finding.Severity, finding.Subject)
        );
        Assert.Equal("4 of 5", (string)captured.Report.Facts["hashAgreement"]!);
        Assert.True(captured.Snapshot.AsSpan().IndexOf("the-value-that-counts"u8) > 0);
        Assert.True(captured.Snapshot.AsSpan().IndexOf("the-value-that-c0unts"u8) < 0);
    }

    [Fact, Slow]
    public async Task A_member_cut_off_from_its_peers_lags_and_is_skipped()
    {
        await using var cluster = await PartitionedCluster.StartAsync();
        await cluster.CutFromPeersAsync(2);
        // why: it may have been the leader, and then the other two elect one first
        await Waiting.UntilAsync(
            "the other two take writes",
            TimeSpan.FromMinutes(1),
            async _ => await PutAsync() == 0,
            TestContext.Current.CancellationToken
        );
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(0, await PutAsync());
        }

        async Task<int> PutAsync() => (await cluster.EtcdctlAsync(0, "put", "/registry/leases/one", "held")).ExitCode;

        // the advertised names do not resolve here, so this also proves that members are queried through the endpoints
        var connection = new EtcdConnectionOptions
        {
            Endpoints = cluster.Endpoints,
            CallTimeout = TimeSpan.FromSeconds(5),
        };
        var options = new EtcdCaptureOptions { MaximumLag = 5 };

        var captured = await new CaptureScenario(connection) { Options = options }.CaptureAsync();

        var finding = Assert.Single(captured.Degrading);
        Assert.Equal(("etcd.lagging", "etcd3"), (finding.Code, finding.Subject));
        Assert.NotEqual("etcd3", captured.Member);
        Assert.Equal("2 of 3", (string)captured.Report.Facts["hashAgreement"]!);
    }

    private static int IndexOf(string member) => member[^1] - '1';

    // why: bbolt's pages have no checksum, so this imitates bit rot on a disk
    private static async Task CorruptAsync(EtcdCluster cluster, int index, string from, string to)
    {
        await cluster.StopMemberAsync(index);
        var file = cluster.Members[index].DatabaseFile;
        var bytes = await File.ReadAllBytesAsync(file);
        var changed = 0;
        while (bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(from)) is var at and >= 0)
        {
            Encoding.UTF8.GetBytes(to).CopyTo(bytes, at);
            changed++;
        }
        Assert.True(changed > 0);
        await File.WriteAllBytesAsync(file, bytes);
        await cluster.StartMemberAsync(index);
    }
}
