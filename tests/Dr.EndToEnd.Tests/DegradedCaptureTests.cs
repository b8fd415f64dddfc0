using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>An unhealthy cluster is still backed up. The point is marked as degraded, and the exit code is never 0.</summary>
[Slow]
public sealed class DegradedCaptureTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Points_made_with_members_down_are_marked_and_one_made_without_quorum_restores()
    {
        await using var cluster = await SourceClusters.StartAsync(Stop, keys: 100);
        await using var stage = Stage.Create(cluster.Endpoints);
        var keys = await new Keyspace(cluster.Endpoints).KeysAsync(Stop);
        await cluster.KillMemberAsync(4, Stop);
        var one = (await stage.BackUpAsync(Stop)).AssertExitCode(3).Json;
        Assert.Equal("etcd5", Assert.Single(Subjects(one, "etcd.member-down")));
        Assert.Empty(Subjects(one, "etcd.no-quorum"));
        await cluster.KillMemberAsync(3, Stop);
        await cluster.KillMemberAsync(2, Stop);
        var three = (await stage.BackUpAsync(Stop)).AssertExitCode(3).Json;
        Assert.Equal(["etcd3", "etcd4", "etcd5"], Subjects(three, "etcd.member-down").Order());
        Assert.Single(Subjects(three, "etcd.no-quorum"));
        Assert.Equal(2, (await StoreProof.HoldsOnlyWholePointsAsync(stage, Stop)).Count);
        var list = (await stage.Restore("list", "--json").RunAsync(Stop)).AssertExitCode(0).Json;
        Assert.All(list["points"]!.AsArray(), point => Assert.True((bool)point!["degraded"]!));
        await SourceClusters.LoseAsync(cluster, Stop);
        string[] plan = ["plan", "latest", "--inventory", stage.Machines.Inventory, "--json"];
        var planned = (await stage.Restore(plan).RunAsync(Stop)).AssertExitCode(0);
        Assert.Contains("as captured", planned.Output, StringComparison.Ordinal);

        (await stage.RunOf().RunAsync(Stop)).AssertExitCode(0);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Stop);
    }

    private static IReadOnlyList<string> Subjects(JsonNode report, string code) =>
        [
            .. report["findings"]!
                .AsArray()
                .Where(finding => (string)finding!["code"]! == code)
                .Select(finding => (string)finding!["subject"]!),
        ];
}
