using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.EndToEnd.Tests;

/// <summary>Dr's main use case: five members are lost, and five restored members serve the same keys.</summary>
public sealed class MainJobTests(SharedRadosGateway gateways, SharedMinio minio)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("MinIO")]
    [InlineData("Ceph", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_lost_cluster_is_restored_from_a_bucket_with_all_five_members_and_every_key(string server)
    {
        await using var source = await SourceClusters.StartAsync(Stop);
        await using var stage = Stage.Create(source.Endpoints);
        if (server == "Ceph")
        {
            await stage.UseAsync(await gateways.GetAsync(), Stop);
        }
        else
        {
            // the program inherits the credentials of this process
            var bucket = await S3TestStores.BucketAsync(await minio.GetAsync(), objectLock: false, Stop);
            stage.Configure(settings => settings.InBucket(bucket.Bucket, bucket.Endpoint!));
        }

        var point = (string)(await stage.BackUpAsync(Stop)).AssertExitCode(0).Json["id"]!;
        var before = new Keyspace(source.Endpoints);
        var (keys, revision) = (await before.KeysAsync(Stop), await before.RevisionAsync(Stop));
        await SourceClusters.LoseAsync(source, Stop);

        var report = (await stage.RunOf().RunAsync(Stop)).AssertExitCode(0).Json;
        var after = new Keyspace(stage.Machines.Endpoints);
        await RestoredProof.HoldsAsync(after, keys, Stop);
        await AssertReportIsTrueAsync(report, after, point, revision);
        var bump = (long)
            JsonNode.Parse(await File.ReadAllTextAsync(PlanOf(stage, report), Stop))!["etcd"]!["bumpRevision"]!;
        Assert.InRange(await after.RevisionAsync(Stop), revision + bump, long.MaxValue);
    }

    private static async Task AssertReportIsTrueAsync(JsonNode report, Keyspace after, string point, long revision)
    {
        Assert.Equal(point, (string?)report["origin"]!["point"]);
        Assert.False((bool)report["degraded"]!);
        var etcd = report["etcd"]!;
        Assert.Equal((5, 5), ((int)etcd["members"]!, (int)etcd["healthy"]!));
        Assert.Equal(revision, (long)etcd["revisionBefore"]!);
        Assert.Equal((await after.KeysAsync(Stop)).Count, (int)etcd["keys"]!);
        Assert.InRange(await after.RevisionAsync(Stop), (long)etcd["revisionAfter"]!, long.MaxValue);
        Assert.Matches("^node-[1-5]$", (string?)etcd["leader"]);
    }

    private static string PlanOf(Stage stage, JsonNode report) =>
        stage.File(Path.Combine("state", "runs", (string)report["run"]!, "plan.json"));
}
