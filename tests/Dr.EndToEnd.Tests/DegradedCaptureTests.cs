using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>An unhealthy cluster is still backed up. The point is marked as degraded, and the exit code is never 0.</summary>
[Slow]
public sealed class DegradedCaptureTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Points_made_with_members_down_are_marked_and_one_made_without_quorum_restores()
    {
        await using var cluster = await SourceClusters.StartAsync(Cancellation, keys: 100);
        await using var stage = Stage.Create(cluster.Endpoints);
        var keys = await new Keyspace(cluster.Endpoints).KeysAsync(Cancellation);
        await cluster.KillMemberAsync(4, Cancellation);
        var one = (await stage.BackUpAsync(Cancellation)).AssertExitCode(3).Json;
        Assert.Equal("etcd5", Assert.Single(Subjects(one, "etcd.member-down")));
        Assert.Empty(Subjects(one, "etcd.no-quorum"));
        await cluster.KillMemberAsync(3, Cancellation);
        await cluster.KillMemberAsync(2, Cancellation);
        var three = (await stage.BackUpAsync(Cancellation)).AssertExitCode(3).Json;
        Assert.Equal(["etcd3", "etcd4", "etcd5"], Subjects(three, "etcd.member-down").Order());
        Assert.Single(Subjects(three, "etcd.no-quorum"));
        Assert.Equal(2, (await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation)).Count);
        var list = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        Assert.All(list["points"]!.AsArray(), point => Assert.True((bool)point!["degraded"]!));
        await SourceClusters.LoseAsync(cluster, Cancellation);
        string[] plan = ["plan", "latest", "--inventory", stage.Machines.Inventory, "--json"];
        var planned = (await stage.Restore(plan).RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Contains("as captured", planned.Output, StringComparison.Ordinal);

        var restored = (await stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Contains("etcd.no-quorum", restored.Output, StringComparison.Ordinal);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Cancellation);
    }

    private static IReadOnlyList<string> Subjects(JsonNode report, string code) =>
        [
            .. report["findings"]!
                .AsArray()
                .Where(finding => (string)finding!["code"]! == code)
                .Select(finding => (string)finding!["subject"]!),
        ];
}
