using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The objects of a point are compared offline with the etcd snapshot of the same point.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectCompletenessTests(SharedObjects shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_object_count_of_each_type_matches_the_keys_in_the_snapshot()
    {
        await using var stage = ObjectStage.Create(await shared.GetAsync(), withEtcd: true);

        var export = await stage.ExportAsync(Cancellation);
        var verified = (await VerifyAsync(stage)).AssertExitCode(0);

        Assert.Empty(verified.Json["report"]!["findings"]!.AsArray());
        Assert.Contains(
            verified.Progress,
            line => line.Text == $"{export.Facts["types"]!.AsArray().Count} types, as many objects as keys"
        );
    }

    [Fact]
    public async Task Objects_created_or_deleted_between_the_export_and_the_snapshot_raise_no_alarm()
    {
        await using var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        await server.CreateAsync(ObjectDataset.ManyNamespaces(), Cancellation);
        await server.CreateAsync(ObjectDataset.Many(400), Cancellation);
        await using var stage = ObjectStage.Create(server, withEtcd: true);
        using var quiet = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var changes = ChangeAsync(server, quiet.Token);

        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await quiet.CancelAsync();
        var changed = await changes;
        var verified = (await VerifyAsync(stage)).AssertExitCode(0);

        Assert.True(changed > 10, $"{changed} changes only");
        Assert.Empty(verified.Json["report"]!["findings"]!.AsArray());
    }

    [Fact]
    public async Task An_export_from_another_cluster_is_reported_with_the_types_and_both_counts()
    {
        await using var other = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        var space = ObjectDataset.ManyNamespaces().First();
        await other.CreateAsync([space, NewObject.ConfigMap("default", "one-more", [])], Cancellation);
        await using var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        // why: its etcd must reach the revision of the other, or there is nothing to compare with
        await server.CreateAsync(ObjectDataset.ManyNamespaces(), Cancellation);
        await server.CreateAsync(ObjectDataset.Many(200), Cancellation);
        await using var stage = ObjectStage.Create(server, withEtcd: true);
        stage.Read(other.Kubeconfig);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var verified = (await VerifyAsync(stage)).AssertExitCode(4);

        var findings = verified.Json["report"]!["findings"]!.AsArray();
        Assert.Contains(findings, finding => (string?)finding!["code"] == "objects.count-differs");
        Assert.All(findings, finding => Assert.NotEqual("", (string?)finding!["subject"]));
    }

    private static Task<ProgramResult> VerifyAsync(ObjectStage stage) =>
        stage.Stage.Restore("verify", "latest", "--depth", "opened", "--json").RunAsync(Cancellation);

    private static async Task<int> ChangeAsync(ApiServer server, CancellationToken cancellationToken)
    {
        var changes = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            var name = $"moving-{changes}";
            var body = new JsonObject { ["data"] = new JsonObject { ["at"] = $"{changes}" } };
            await server.CreateAsync([NewObject.ConfigMap("many-0", name, body)], Cancellation);
            if (changes++ % 2 == 0)
            {
                var path = new Uri($"/api/v1/namespaces/many-0/configmaps/{name}", UriKind.Relative);
                (await server.Http.DeleteAsync(path, Cancellation)).EnsureSuccessStatusCode();
            }
        }

        return changes;
    }
}
