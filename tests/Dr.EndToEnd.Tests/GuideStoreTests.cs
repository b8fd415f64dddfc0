using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The guides that need no machines. Their buckets are on MinIO.</summary>
[Slow]
public sealed class GuideStoreTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_locked_bucket_is_set_up_wiped_and_restored_from()
    {
        await using var minio = await MinioServer.StartAsync(cancellationToken: Cancellation);
        await using var source = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        using var shell = OpenShell(stage, minio);
        var reader = new GuideReader(shell);
        reader.Examples["region: eu-central-1"] = $"endpoint: {minio.Endpoint}\n    pathStyle: true";
        reader.Examples["/usr/share/doc/dr"] = Lab.Root;
        (reader.Examples["BUCKET"], reader.Examples["CLUSTER"]) = ("recovery-points", Stage.Cluster);
        var guide = reader.Open("buckets");
        await reader.RunAsync("aws s3api create-bucket --bucket recovery-points --object-lock-enabled-for-bucket");
        stage.Configure(settings => settings with { Store = guide.Block("objectLock").Split('\n')[1..] });
        await guide.RunUntilAsync("--store-as-of");

        // MinIO has no archive, so nothing is requested.
        reader.Examples["/ID/"] = $"/{await reader.RunAsync("dr-service prove --json --quiet | jq -r .id")}/";
        await reader.Open("buckets").SkipUntil("restore-object").RunRestAsync();

        reader.Examples["2026-12-24T14:32:00Z"] = await reader.RunAsync("sleep 1; date -u +%FT%TZ; sleep 1");
        await reader.RunAsync("aws s3 rm --recursive s3://recovery-points");

        await AssertRestoresAsync(() => guide.RunUntilAsync("restore-object"), source, stage);
    }

    [Fact]
    public async Task A_copy_is_set_up_and_restored_from_without_the_primary()
    {
        await using var minio = await MinioServer.StartAsync(cancellationToken: Cancellation);
        await using var source = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        using var shell = OpenShell(stage, minio);
        var reader = new GuideReader(shell);
        reader.Examples["profile: offsite"] = $"endpoint: \"{minio.Endpoint}\", pathStyle: true";
        var guide = reader.Open("copies");
        stage.Configure(settings => settings with { Rest = guide.Block("copies:") });
        await reader.RunAsync("aws s3 mb s3://dr-offsite; dr-service check; dr-service backup; dr-service copy");
        await guide.RunUntilAsync("dr-restore list");

        Directory.Delete(stage.Store, recursive: true);

        await AssertRestoresAsync(guide.RunRestAsync, source, stage);
    }

    [Fact]
    public async Task A_drill_restores_onto_the_machines_of_an_inventory()
    {
        await using var source = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(source.Endpoints);
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var workstation = new Workstation(stage);
        await workstation.ProveAsync(Cancellation);
        using var shell = new PageShell(workstation.Folder, workstation.Environment);
        var reader = new GuideReader(shell) { Examples = { ["rehearsal/inventory.yaml"] = stage.Machines.Inventory } };

        await AssertRestoresAsync(reader.Open("test-restores").SkipUntil("--inventory").RunRestAsync, source, stage);
    }

    [Fact]
    public async Task Objects_and_their_secrets_are_restored_into_another_cluster()
    {
        await using var source = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(source, withEtcd: true);
        objects.Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        var workstation = new Workstation(objects.Stage);
        workstation.PutKubectl();
        using var shell = new PageShell(workstation.Folder, workstation.Environment);
        var reader = new GuideReader(shell) { Examples = { ["NAMESPACE"] = "shop", ["NAME"] = "report" } };
        await reader.RunAsync(
            $"""
            export KUBECONFIG={source.Kubeconfig}; kubectl create namespace shop
            kubectl -n shop create secret generic db --from-literal=password=kept
            kubectl -n shop create cronjob report --image=report --schedule='0 0 * * *'
            dr-service backup; dr-service prove
            """
        );
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var guide = reader.Open("restore-objects");
        await reader.RunAsync($"cp {target.Kubeconfig} admin.conf; export KUBECONFIG=admin.conf");
        await reader.WriteAsync("inventory.yaml", guide.Block("objects:"));

        await guide.RunRestAsync();

        Assert.Equal(
            "kept",
            await reader.RunAsync("kubectl -n shop get secret db -o jsonpath={.data.password} | base64 -d")
        );
    }

    private static PageShell OpenShell(Stage stage, MinioServer minio)
    {
        stage.CanProve(directory: "sandboxes");
        File.WriteAllText(
            stage.File("inventory.yaml"),
            File.ReadAllText(stage.Machines.Inventory)
                .Replace("directory: ", "directory: machines/", StringComparison.Ordinal)
        );
        var workstation = new Workstation(stage);
        workstation.Put("aws", "/usr/bin/aws", "--endpoint-url", $"{minio.Endpoint}", "--region", "us-east-1");
        stage.Environment["AWS_ACCESS_KEY_ID"] = RadosGateway.UserAccessKey;
        stage.Environment["AWS_SECRET_ACCESS_KEY"] = RadosGateway.UserSecretKey;
        return new PageShell(workstation.Folder, workstation.Environment);
    }

    /// <summary>The cluster is lost, and the commands of a guide restore it.</summary>
    private static async Task AssertRestoresAsync(Func<Task> restore, EtcdCluster source, Stage stage)
    {
        var keys = await new Keyspace(source.Endpoints).KeysAsync(Cancellation);
        await SourceClusters.LoseAsync(source, Cancellation);
        await restore();
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Cancellation);
    }
}
