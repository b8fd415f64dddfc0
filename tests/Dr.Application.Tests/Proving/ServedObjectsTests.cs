using System.Text.Json.Nodes;
using Dr.EtcdObjects.Comparison;
using Dr.Findings;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Tests;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Proving;

/// <summary>A cluster keeps changing during a backup. A proof tolerates the differences that this explains, and no others.</summary>
public sealed class ServedObjectsTests(BareServer bare) : IClassFixture<BareServer>, IDisposable
{
    private readonly ExportFixture _fixture = new();
    private readonly TestFolder _folder = TestFolder.Create("served");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Changes_before_the_snapshot_are_tolerated_and_unexplained_missing_objects_are_named()
    {
        var space = await Clusters.NewSpaceAsync(bare.Server, 5);
        await DeleteAsync(space, 4);
        var leaky = new JsonObject { ["data"] = new JsonObject { ["app.conf"] = "db.password = cAnary!passage42\n" } };
        await bare.Server.CreateAsync([NewObject.ConfigMap(space, "leaky", leaky)], Cancellation);
        var exported = await ExportAsync();

        await ChangeAsync(space, 0);
        await DeleteAsync(space, 1);
        await DeleteAsync(space, 2);
        await bare.Server.CreateAsync([NewObject.ConfigMap(space, Clusters.MapName(2), [])], Cancellation);
        var file = _folder.File("snapshot.db");
        (await bare.Server.Etcd.ExecAsync(["snapshot", "save", file], Cancellation)).Succeeded();
        var history = SnapshotHistory.Read(file, exported.Facts, Cancellation);
        // an etcd that is never compacted keeps every deletion
        Assert.DoesNotContain($"/registry/configmaps/{space}/{Clusters.MapName(4)}", history.Deleted.Keys);
        await ChangeAsync(space, 3);

        var good = await AskAsync(exported.Facts, exported.Index, history);
        await DeleteAsync(space, 3);
        var lost = await AskAsync(exported.Facts, exported.Index, history);

        Assert.Empty(good.Findings);
        var all = exported.Index.Count;
        Assert.EndsWith(
            $"of the {all} in the point {all - 4} are as captured, 3 changed while it was made, 1 rewritten by this API server",
            good.Covered.Text,
            StringComparison.Ordinal
        );
        var finding = Assert.Single(lost.Findings);
        Assert.Equal((Severity.Critical, "proof.objects-missing"), (finding.Severity, finding.Code));
        Assert.EndsWith($": configmaps {space}/{Clusters.MapName(3)}", finding.Message, StringComparison.Ordinal);
        Assert.EndsWith(": 1 of configmaps", finding.Unsealed!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_differing_object_is_named_and_is_only_a_notice_if_the_server_version_may_explain_it()
    {
        var space = await Clusters.NewSpaceAsync(bare.Server, 1);
        var exported = await ExportAsync();
        var index = exported.Index.Select(entry =>
            entry.Namespace == space ? entry with { Sha256 = Digest.Of([]) } : entry
        );
        var newer = exported.Facts with { ServerVersion = "v1.99.0" };

        var same = Assert.Single((await AskAsync(exported.Facts, index, SnapshotHistory.None)).Findings);
        var other = Assert.Single((await AskAsync(newer, index, SnapshotHistory.None)).Findings);

        Assert.Equal((Severity.Warning, "proof.objects-differ"), (same.Severity, same.Code));
        Assert.EndsWith($": configmaps {space}/{Clusters.MapName(0)}", same.Message, StringComparison.Ordinal);
        Assert.EndsWith(": 1 of configmaps", same.Unsealed!.Message, StringComparison.Ordinal);
        Assert.Equal((Severity.Notice, "proof.objects-differ"), (other.Severity, other.Code));
    }

    [Fact]
    public async Task Objects_of_another_cluster_are_not_mistaken_for_deleted_ones_even_without_history()
    {
        var exported = await ExportAsync();
        var others = exported.Index.Select(entry => entry with { Uid = $"other-{entry.Uid}" });

        var finding = Assert.Single((await AskAsync(exported.Facts, others, SnapshotHistory.None)).Findings);

        Assert.Equal((Severity.Critical, "proof.objects-missing"), (finding.Severity, finding.Code));
    }

    public void Dispose()
    {
        _fixture.Dispose();
        _folder.Dispose();
    }

    // why: fields stripped from an object must be stripped from the restored one too
    private Task<Exported> ExportAsync() =>
        _fixture.ExportAsync(
            Clusters.Options(bare.Server.Kubeconfig),
            new ObjectCaptureOptions { Leaks = LeakPolicy.Redact }
        );

    /// <summary>The running server acts as the restored one.</summary>
    private async Task<ObjectsReport> AskAsync(
        ObjectsFacts facts,
        IEnumerable<IndexEntry> index,
        SnapshotHistory history
    )
    {
        using var client = await Clusters.ConnectAsync(bare.Server);
        return await new ServedObjects(client, TimeProvider.System).AskAsync(facts, index, history, Cancellation);
    }

    private async Task ChangeAsync(string space, int map)
    {
        string[] patch = ["patch", "configmap", Clusters.MapName(map), "--type=merge", "-p", """{"data":{"k":"v"}}"""];
        (await bare.Server.KubectlAsync(["-n", space, .. patch], Cancellation)).Succeeded();
    }

    private async Task DeleteAsync(string space, int map) =>
        (
            await bare.Server.KubectlAsync(["-n", space, "delete", "configmap", Clusters.MapName(map)], Cancellation)
        ).Succeeded();
}
