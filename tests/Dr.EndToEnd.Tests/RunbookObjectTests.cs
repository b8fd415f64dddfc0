using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs the runbooks for cluster objects as written.</summary>
[Collection(Lanes.Objects)]
public sealed class RunbookObjectTests(SharedObjects objects)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_deleted_namespace_is_restored_by_its_runbook()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await ObjectDataset.LoadAsync(server, Cancellation);
        await using var stage = ObjectStage.Create(server, withEtcd: true);
        stage.Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        foreach (var name in new[] { "db-login", "registry-login", "shop-tls", "web-env", "web-tls" })
        {
            (
                await server.KubectlAsync(
                    ["-n", "shop", "create", "secret", "generic", name, $"--from-literal=password={name}"],
                    Cancellation
                )
            ).Succeeded();
        }

        string[] secrets =
        [
            "-n",
            "shop",
            "get",
            "secrets",
            "--field-selector=type=Opaque",
            "-o",
            "jsonpath={.items[*].data}",
        ];
        var captured = (await server.KubectlAsync(secrets, Cancellation)).Succeeded().Output;
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await DeleteAsync(server);
        var workstation = new Workstation(stage.Stage);
        workstation.PutKubectl();
        File.Copy(server.Kubeconfig, stage.Stage.File("admin.conf"));

        await PageRun.FollowAsync("namespace-deleted", workstation, Cancellation);

        var replicas = await server.KubectlAsync(
            ["-n", "shop", "get", "deployment", "web", "-o", "jsonpath={.spec.replicas}"],
            Cancellation
        );
        Assert.Equal("3", replicas.Succeeded().Output);
        Assert.NotEmpty(captured);
        Assert.Equal(captured, (await server.KubectlAsync(secrets, Cancellation)).Succeeded().Output);
    }

    [Fact, Slow]
    public async Task Objects_are_restored_into_another_cluster_by_the_runbook_without_Dr()
    {
        var source = await objects.GetAsync();
        await using var stage = ObjectStage.Create(source);
        var id = (string)(await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0).Json["id"]!;
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var workstation = new Workstation(stage.Stage);
        workstation.PutKubectl();
        workstation.Put("dr-restore", "false");
        File.Copy(stage.Stage.Identity, stage.Stage.File("recovery.age"));
        Directory.Move(Path.Combine(stage.Stage.Store, Stage.Cluster, "points", id), stage.Stage.File("point"));
        stage.Stage.Environment["CLUSTER"] = Stage.Cluster;
        stage.Stage.Environment["KUBECONFIG"] = target.Kubeconfig;

        await PageRun.FollowPartAsync("dr-restore-broken", "Objects into another cluster", workstation, Cancellation);

        string[] web =
        [
            "-n",
            "shop",
            "get",
            "deployment",
            "web",
            "-o",
            "jsonpath={.spec.template.spec.containers[*].image}",
        ];
        Assert.Equal(
            (await source.KubectlAsync(web, Cancellation)).Succeeded().Output,
            (await target.KubectlAsync(web, Cancellation)).Succeeded().Output
        );
    }

    // why: no controller handles the finalizer of one object in the dataset, so its namespace would never be deleted
    private static async Task DeleteAsync(ApiServer server)
    {
        (
            await server.KubectlAsync(
                [
                    "-n",
                    "shop",
                    "patch",
                    "baskets.shop.example",
                    "full",
                    "--type=merge",
                    "--patch={\"metadata\":{\"finalizers\":null}}",
                ],
                Cancellation
            )
        ).Succeeded();
        // it returns when the namespace is gone
        (await server.KubectlAsync(["delete", "namespace", "shop", "--timeout=90s"], Cancellation)).Succeeded();
    }
}
