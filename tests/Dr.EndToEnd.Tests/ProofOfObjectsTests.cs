using Dr.EndToEnd.Tests.Kit;
using Dr.Proofs;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// A restored keyspace counts as a cluster only if an API server can read it, and restored objects only if it accepts them.
/// </summary>
[Collection(Lanes.Objects)]
public sealed class ProofOfObjectsTests(SharedObjects shared, SharedMariaDb databases)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_drill_restores_a_complete_point_and_its_evidence_lists_what_an_API_server_serves()
    {
        await using var objects = ObjectStage.Create(await shared.GetAsync(), withEtcd: true);
        var stage = objects.Stage;
        await WholePoint.AddDatabaseAsync(stage, await databases.GetAsync(), Cancellation);
        await BackUpAsync(stage);

        var held = (await stage.Restore("drill", "--json", "--to", "evidence").RunAsync(Cancellation))
            .AssertExitCode(0)
            .Json;

        stage.HasNoSandbox();
        var report = held["report"]!;
        var covered = report["covered"]!
            .AsArray()
            .ToDictionary(part => (string)part!["part"]!, part => $"{part!["text"]}");
        Assert.Equal(["etcd", "mysql", "objects"], covered.Keys);
        Assert.Contains("on 5 of 5 members, all with the hash of the file", covered["etcd"], StringComparison.Ordinal);
        Assert.Equal("2 rows in 1 tables, 1 of them with the captured digest", covered["mysql"]);
        Assert.Matches(
            "serves [1-9][0-9]+ objects of [1-9][0-9]+ types; of the [1-9][0-9]+ in the point [1-9][0-9]+ are as captured",
            covered["objects"]
        );
        Assert.Empty(report["notCovered"]!.AsArray());
        Assert.Empty(report["findings"]!.AsArray());
        var page = await File.ReadAllTextAsync((string)held["page"]!, Cancellation);
        Assert.All(covered.Values, text => Assert.Contains(text, page, StringComparison.Ordinal));
    }

    [Fact, Slow]
    public async Task A_point_with_only_objects_is_proven_by_restoring_them_into_an_empty_cluster()
    {
        await using var objects = ObjectStage.Create(await shared.GetAsync());
        await BackUpAsync(objects.Stage);

        var trial = (await objects.Stage.Prove().RunAsync(Cancellation)).AssertExitCode(0).Json["trial"]!;

        objects.Stage.HasNoSandbox();
        Assert.Equal("objects", (string)Assert.Single(trial["covered"]!.AsArray())!["part"]!);
        Assert.Empty(trial["findings"]!.AsArray());
        Assert.Equal(PointState.Proven, await objects.Stage.StateAsync(Cancellation));
    }

    /// <summary>Backs up on a machine that can prove every part.</summary>
    private static async Task BackUpAsync(Stage stage)
    {
        stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
    }
}
