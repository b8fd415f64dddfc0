using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.EndToEnd.Tests;

/// <summary>Dr's main use case: five members are lost, and five restored members serve the same keys.</summary>
public sealed class MainJobTests(SharedRadosGateway gateways, SharedMinio minio)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("MinIO")]
    [InlineData("Ceph", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_lost_cluster_is_restored_from_a_bucket_with_all_five_members_and_every_key(string server)
    {
        await using var source = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        if (server == "Ceph")
        {
            await stage.UseAsync(await gateways.GetAsync(), Cancellation);
        }
        else
        {
            // the program inherits the credentials of this process
            var bucket = await S3TestStores.BucketAsync(await minio.GetAsync(), objectLock: false, Cancellation);
            stage.Configure(settings => settings.InBucket(bucket.Bucket, bucket.Endpoint!));
        }

        var point = (string)(await stage.BackUpAsync(Cancellation)).AssertExitCode(0).Json["id"]!;
        var before = new Keyspace(source.Endpoints);
        var (keys, revision) = (await before.KeysAsync(Cancellation), await before.RevisionAsync(Cancellation));
        await SourceClusters.LoseAsync(source, Cancellation);

        var report = (await stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0).Json;
        var after = new Keyspace(stage.Machines.Endpoints);
        await RestoredProof.HoldsAsync(after, keys, Cancellation);
        await AssertReportIsTrueAsync(report, after, point, revision);
        var bump = (long)
            JsonNode.Parse(await File.ReadAllTextAsync(PlanOf(stage, report), Cancellation))!["etcd"]!["bumpRevision"]!;
        Assert.InRange(await after.RevisionAsync(Cancellation), revision + bump, long.MaxValue);
    }

    private static async Task AssertReportIsTrueAsync(JsonNode report, Keyspace after, string point, long revision)
    {
        Assert.Equal(point, (string?)report["origin"]!["point"]);
        Assert.False((bool)report["degraded"]!);
        var etcd = report["etcd"]!;
        Assert.Equal((5, 5), ((int)etcd["members"]!, (int)etcd["healthy"]!));
        Assert.Equal(revision, (long)etcd["revisionBefore"]!);
        Assert.Equal((await after.KeysAsync(Cancellation)).Count, (int)etcd["keys"]!);
        Assert.InRange(await after.RevisionAsync(Cancellation), (long)etcd["revisionAfter"]!, long.MaxValue);
        Assert.Matches("^node-[1-5]$", (string?)etcd["leader"]);
    }

    private static string PlanOf(Stage stage, JsonNode report) =>
        stage.File(Path.Combine("state", "runs", (string)report["run"]!, "plan.json"));
}
