using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Segments;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A rollback makes the objects of an application what they were, and can be undone.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class RollbackObjectTests : RollbackCluster
{
    [Fact]
    public async Task A_wrong_apply_is_taken_back_and_the_last_line_repeats_it()
    {
        await ApplyAsync(
            Workload("Deployment", "web", "old", "replicas: 2"),
            Workload("StatefulSet", "db", "old", "serviceName: one")
        );
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop delete sts/db cm/obsolete secret/login service/web");
        await KubectlAsync("""-n shop patch sa/default -p {"imagePullSecrets":[{"name":"login"}]}""");
        await ApplyAsync(
            Workload("Deployment", "web", "new", "replicas: 1"),
            Workload("StatefulSet", "db", "new", "serviceName: two"),
            "{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, immutable: true, stringData: {password: Xq7vLp2w}}",
            "{apiVersion: v1, kind: Service, metadata: {name: other, namespace: shop}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}}",
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: added, namespace: shop}, data: {colour: blue}}"
        );

        var rollback = (await RunAsync(RollBack)).AssertExitCode(0);

        await AssertImagesAsync("old old old");
        Assert.Equal("obsolete= settings=red", await SettingsAsync("shop"));
        Assert.Equal("old", await PasswordAsync("shop"));
        Assert.Equal("one", await FieldAsync("sts/db", ".spec.serviceName"));
        Assert.Equal("30080", await FieldAsync("service/web", "..nodePort"));
        Assert.Empty(await FieldAsync("sa/default", ".imagePullSecrets"));
        Assert.DoesNotContain("dr-restore", await FieldAsync("deploy/web", ".metadata"), StringComparison.Ordinal);
        var runs = Directory.GetDirectories(Stage.Folder, "runs", SearchOption.AllDirectories).Single();
        var written = Directory.GetFiles(runs, "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.All(
            written.Append(rollback.Output + rollback.Error),
            text => Assert.DoesNotMatch("Xq7vLp2w|WHE3dkxw", text)
        );

        (await RunAsync(UndoOf(rollback))).AssertExitCode(0);

        await AssertImagesAsync("new new");
        Assert.Equal("added=blue settings=red", await SettingsAsync("shop"));
        Assert.Equal("Xq7vLp2w", await PasswordAsync("shop"));
        Assert.Equal("other", await FieldAsync("services", ".items[*].metadata.name"));
    }

    [Fact]
    public async Task After_an_undo_the_deployer_can_change_and_remove_its_fields()
    {
        await DeployAsync("old", "");
        await Stage.BackUpAsync(Cancellation);
        await DeployAsync("new", "minReadySeconds: 1");
        var rollback = (await RunAsync(RollBack)).AssertExitCode(0);

        (await RunAsync(UndoOf(rollback))).AssertExitCode(0);
        await DeployAsync("next", "");

        Assert.Equal("next", await FieldAsync("deploy/web", "..image"));
        Assert.Empty(await FieldAsync("deploy/web", ".spec.minReadySeconds"));

        async Task DeployAsync(string image, string spec)
        {
            var file = Stage.File("web.yaml");
            await File.WriteAllTextAsync(file, $"---\n{Workload("Deployment", "web", image, spec)}", Cancellation);
            await KubectlAsync($"apply --server-side --field-manager=helm --validate=false -f {file}");
        }
    }

    [Fact]
    public async Task No_claim_goes_with_a_stopped_or_removed_StatefulSet()
    {
        const string WithClaim = """
            persistentVolumeClaimRetentionPolicy: {whenScaled: Delete, whenDeleted: Delete},
            volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
            """;
        await ApplyAsync(Disk("one"), Disk("two"), Workload("StatefulSet", "db", "old", WithClaim));
        await AssertImagesAsync("old");
        await KubectlAsync("-n shop wait pvc --all --for=jsonpath={.status.phase}=Bound");
        await Stage.BackUpAsync(Cancellation);
        await ApplyAsync(Workload("StatefulSet", "queue", "new", WithClaim));
        await AssertImagesAsync("old new");
        await KubectlAsync("-n shop wait pvc --all --for=jsonpath={.status.phase}=Bound");
        var claims = await FieldAsync("pvc", ".items[*].metadata.uid");

        (await RunAsync("rollback namespace/shop --from latest --yes")).AssertError(1, "shop/data-db-0", "--no-files");
        var rollback = (await RunAsync(RollBack)).AssertExitCode(0);

        await AssertImagesAsync("old");
        Assert.Equal(claims, await FieldAsync("pvc", ".items[*].metadata.uid"));
        Assert.Empty(await FieldAsync("pvc", "..deletionTimestamp"));
        Assert.Equal("Delete", await FieldAsync("sts/db", ".spec..whenScaled"));
        Assert.Contains("data-queue-0: kept", rollback.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_is_set_back_with_its_records_and_without_its_neighbours()
    {
        await ApplyAsync(Workload("Deployment", "neighbour", "other"));
        await UpgradeAsync(
            Workload("Deployment", "web", "old"),
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: board, namespace: default}}"
        );
        await Stage.BackUpAsync(Cancellation);
        await UpgradeAsync(
            Workload("Deployment", "web", "new"),
            "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: web}}"
        );
        await KubectlAsync("-n shop create configmap unrelated");
        await KubectlAsync("-n shop delete configmap obsolete");
        var neighbour = await FieldAsync("pods -l app=neighbour", ".items[*].metadata.uid");

        (await RunAsync("rollback release/wbe -n shop --from latest --yes")).AssertError(2, "did not exist");
        (await RunAsync("rollback release/web -n shop --from latest --yes")).AssertExitCode(0);

        await AssertImagesAsync("other old");
        Assert.Equal(neighbour, await FieldAsync("pods -l app=neighbour", ".items[*].metadata.uid"));
        Assert.Equal("settings=red unrelated=", await SettingsAsync("shop"));
        Assert.Equal("board=", await SettingsAsync("default"));
        Assert.Empty(await FieldAsync("clusterrole/web", ".metadata.name"));
        Assert.Equal("deployed", await FieldAsync("secrets -l owner=helm", "..labels.status"));
        await UpgradeAsync(Workload("Deployment", "web", "fixed", "replicas: 3"));
        Assert.Equal("superseded deployed", await FieldAsync("secrets -l owner=helm", "..labels.status"));
    }

    [Fact]
    public async Task A_later_namespace_or_definition_stays_if_other_objects_would_go_with_it()
    {
        await UpgradeAsync(Workload("Deployment", "web", "old"));
        await Stage.BackUpAsync(Cancellation);
        await UpgradeAsync(
            Definition("shop.example", "Coupon"),
            Definition("shop.example", "Draft"),
            "{apiVersion: v1, kind: Namespace, metadata: {name: outlet}}"
        );
        await KubectlAsync("wait --for=condition=Established crd --all");
        await ApplyAsync("{apiVersion: shop.example/v1, kind: Coupon, metadata: {name: gift, namespace: outlet}}");

        (await RunAsync(RollBack)).AssertExitCode(3);

        await KubectlAsync("-n outlet get coupon/gift");
        Assert.Equal("Active", await FieldAsync("namespace/outlet", ".status.phase"));
        Assert.Equal("Basket Coupon", await FieldAsync("crd", ".items[*].spec.names.kind"));
    }

    [Fact]
    public async Task A_paused_Deployment_starts_its_old_code_and_an_operators_object_stays()
    {
        await ApplyAsync(Workload("Deployment", "web", "old", "paused: true"));
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop delete deploy/web");
        await ApplyAsync(
            Workload("Deployment", "web", "new"),
            "{apiVersion: shop.example/v1, kind: Basket, metadata: {name: paid, namespace: shop, finalizers: [shop.example/refund]}}",
            "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: new}]}}}}"
        );
        await AssertImagesAsync("new new");

        var rollback = (await RunAsync(RollBack)).AssertExitCode(3);

        await AssertImagesAsync("old");
        Assert.Contains("shop/paid: NOT RESTORED", rollback.Output, StringComparison.Ordinal);
        Assert.Empty(await FieldAsync("basket/paid", "..deletionTimestamp"));
    }

    [Fact]
    public async Task The_runbook_returns_to_a_moment_between_two_upgrades()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await UpgradeAsync(Workload("Deployment", "web", "first"));
        await UpgradeAsync(Workload("Deployment", "web", "good"));
        await Objects.AwaitStoredAsync(Cancellation);
        Stage.Environment["NAMESPACE"] = "shop";
        Stage.Environment["MOMENT"] = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        await UpgradeAsync(Workload("Deployment", "web", "bad"), Workload("Deployment", "added", "bad"));
        await Objects.AwaitStoredAsync(Cancellation);

        await PageRun.FollowAsync("bad-upgrade", new Workstation(Stage), Cancellation);

        await AssertImagesAsync("good");
        Assert.Equal("superseded deployed", await FieldAsync("secrets -l owner=helm", "..labels.status"));

        // What the rollback has deleted is not missing after a later undo.
        await KubectlAsync("-n shop delete cm/settings");
        await Objects.AwaitStoredAsync(Cancellation);
        (await RunAsync("restore namespace/shop --before-deletion --yes")).AssertExitCode(0);
    }

    [Fact]
    public async Task A_release_does_not_set_back_the_claim_of_another_application()
    {
        static string Mounting(string workload) =>
            workload.Replace(
                "containers:",
                "volumes: [{name: data, persistentVolumeClaim: {claimName: shared}}], containers:",
                StringComparison.Ordinal
            );
        await ApplyAsync(
            "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: shared, namespace: shop}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}",
            Mounting(Workload("Deployment", "neighbour", "other", "replicas: 0"))
        );
        await UpgradeAsync(Workload("Deployment", "web", "old"));
        var before = (await Stage.BackUpAsync(Cancellation)).Json["id"];
        await UpgradeAsync(Mounting(Workload("Deployment", "web", "new")));
        await Stage.BackUpAsync(Cancellation);

        var plan = (await RunAsync($"rollback release/web -n shop --from {before} --dry-run --json"))
            .AssertExitCode(0)
            .Json;

        Assert.Empty(plan["claims"]!.AsArray());
        Assert.DoesNotContain("shared", $"{plan["rollback"]}", StringComparison.Ordinal);
        (await RunAsync("rollback release/web -n shop --from latest --yes")).AssertError(
            1,
            "shop/neighbour does not belong"
        );
    }

    private async Task UpgradeAsync(params string[] objects)
    {
        var chart = Stage.File("chart");
        Directory.CreateDirectory($"{chart}/templates");
        await File.WriteAllTextAsync(
            $"{chart}/Chart.yaml",
            "{apiVersion: v2, name: web, version: 1.0.0}",
            Cancellation
        );
        await File.WriteAllLinesAsync(
            $"{chart}/templates/all.yaml",
            objects.Select(text => $"---\n# YAML\n{text}"),
            Cancellation
        );
        await new Twins.Installation(Server, "shop", Stage.File("helm")).HelmAsync([
            "upgrade",
            "--install",
            "web",
            chart,
        ]);
    }
}
