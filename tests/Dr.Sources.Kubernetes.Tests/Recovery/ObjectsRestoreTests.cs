using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>From one real server into another, empty one.</summary>
public sealed class ObjectsRestoreTests(CapturedDataset dataset) : IClassFixture<CapturedDataset>, IDisposable
{
    private readonly ObjectsFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_dataset_has_objects_of_every_kind_that_must_be_restored()
    {
        var counts = (await dataset.GetAsync()).Counts;

        string[] expected =
        [
            "pods",
            "services",
            "replicationcontrollers",
            "replicasets.apps",
            "deployments.apps",
            "daemonsets.apps",
            "jobs.batch",
            "cronjobs.batch",
            "statefulsets.apps",
            "configmaps",
            "namespaces",
            "serviceaccounts",
            "roles.rbac.authorization.k8s.io",
            "persistentvolumes",
            "persistentvolumeclaims",
            "storageclasses.storage.k8s.io",
            "ingresses.networking.k8s.io",
            "networkpolicies.networking.k8s.io",
            "limitranges",
            "resourcequotas",
            "poddisruptionbudgets.policy",
            "horizontalpodautoscalers.autoscaling",
            "priorityclasses.scheduling.k8s.io",
            "baskets.shop.example",
            "couriers.shop.example",
            "legacies.old.example",
            "ippools.crd.projectcalico.org",
            "networkpolicies.crd.projectcalico.org",
            "validatingwebhookconfigurations.admissionregistration.k8s.io",
            "apiservices.apiregistration.k8s.io",
        ];
        Assert.Empty(expected.Where(name => counts.GetValueOrDefault(name) == 0));
        Assert.Equal(3, counts["ingresses.networking.k8s.io"]);
    }

    [Fact]
    public async Task The_whole_dataset_is_restored_field_for_field_and_a_second_run_changes_nothing()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var report = await RunAsync(target, ObjectsFixture.Everything);

        Assert.Empty(report.Findings.Where(finding => finding.IsDamage || finding.Severity == Severity.Critical));
        ObjectsFixture.AssertSame(dataset.Objects, await ObjectsFixture.ReadAsync(target));
        Assert.Equal((0, 0), (report.Objects!.Different, report.Objects!.Missing));
        Assert.Equal(report.Objects!.Objects, report.Objects!.Equal);
        Assert.True(report.Objects!.Objects > 80);
        await AssertOwnedAsync(target, "first", "second");
        await AssertOwnedAsync(target, "second", "first");
        await AssertOwnedAsync(target, "part", "web", "deployment");

        await RunAsync(target, objects => ObjectsFixture.Everything(objects) with { Existing = ExistingMode.Update });
        var once = await VersionsAsync(target);
        var again = await RunAsync(
            target,
            objects => ObjectsFixture.Everything(objects) with { Existing = ExistingMode.Update }
        );
        Assert.Equal(once, await VersionsAsync(target));
        Assert.Equal(again.Objects!.Objects, again.Objects!.Equal);
    }

    [Fact, Slow]
    public async Task The_whole_dataset_is_restored_on_Kubernetes_1_20_too()
    {
        using var old = await new CapturedDataset(KubernetesVersion.V120).GetAsync();
        await using var target = await ApiServer.StartAsync(
            new ApiServerOptions { Version = KubernetesVersion.V120 },
            Cancellation
        );
        File.Copy(old.Archive, _fixture.Archive);

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(target, ObjectsFixture.Everything));

        Assert.Empty(report.Findings.Where(finding => finding.IsDamage || finding.Severity == Severity.Critical));
        ObjectsFixture.AssertSame(old.Objects, await ObjectsFixture.ReadAsync(target));
        Assert.Equal(report.Objects!.Objects, report.Objects!.Equal);
    }

    [Fact, Slow]
    public async Task By_default_risky_objects_are_not_restored_and_the_report_lists_what_is_missing()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var report = await RunAsync(target);
        var after = await ObjectsFixture.ReadAsync(target);

        Assert.DoesNotContain(after.Keys, name => name.StartsWith("persistentvolumes ", StringComparison.Ordinal));
        Assert.Null(after["persistentvolumeclaims shop-data/orders"]["spec"]!["volumeName"]);
        Assert.True((bool)after["cronjobs.batch shop-data/nightly-report"]["spec"]!["suspend"]!);
        Assert.DoesNotContain(after.Keys, name => name.EndsWith(" check.shop.example", StringComparison.Ordinal));
        Assert.Equal(1, report.Objects!.Held);
        Assert.True(report.Objects!.Parked > 0);
        Assert.Equal(3, report.Objects!.LeftOut["lost-volume"]);
        Assert.Equal(0, report.Objects!.Different + report.Objects!.Missing);
        Assert.Equal(ErrorCode.Degraded, report.Outcome);
        var login = Assert.Single(report.Findings, finding => finding.Subject == "shop/db-login");
        Assert.Equal("objects.secret-missing", login.Code);
        Assert.Contains("deployments.apps shop/web", login.Message, StringComparison.Ordinal);
        Assert.Contains(report.Findings, finding => finding.Subject == "shop.example/nobody-serves-this");
        Assert.Contains(
            report.Findings,
            finding =>
                finding.Code == "objects.parked" && finding.Message.Contains("not-there-yet", StringComparison.Ordinal)
        );
    }

    [Fact, Slow]
    public async Task Held_workloads_have_no_replicas_until_they_are_released()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var held = await RunAsync(target, objects => Shop(objects) with { Replicas = ReplicaMode.Hold });
        var waiting = await ObjectsFixture.ReadAsync(target);
        var released = await RunAsync(
            target,
            objects =>
                Shop(objects) with
                {
                    Replicas = ReplicaMode.Hold,
                    Existing = ExistingMode.Update,
                    Release = true,
                }
        );
        var after = await ObjectsFixture.ReadAsync(target);

        Assert.Equal(3, held.Objects!.Held);
        Assert.Equal("0", waiting["deployments.apps shop/web"]["spec"]!["replicas"]!.ToString());
        Assert.Equal("0", waiting["replicasets.apps shop/alone"]["spec"]!["replicas"]!.ToString());
        Assert.Contains(held.Findings, finding => finding.Code == "objects.held");
        Assert.Equal(0, released.Objects!.Held);
        Assert.Equal("3", after["deployments.apps shop/web"]["spec"]!["replicas"]!.ToString());
        Assert.Equal("0", after["deployments.apps shop/scaled-to-zero"]["spec"]!["replicas"]!.ToString());
    }

    [Fact, Slow]
    public async Task A_selected_object_is_restored_with_only_its_namespace_or_definition()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await AssertMadeAsync("ConfigMap/shop/web", "configmaps shop/web", "namespaces shop");
        await AssertMadeAsync(
            "kind=Courier",
            "couriers.shop.example express",
            "customresourcedefinitions.apiextensions.k8s.io couriers.shop.example"
        );

        async Task AssertMadeAsync(string select, params string[] expected)
        {
            var before = await ObjectsFixture.ReadAsync(target);
            var report = await RunAsync(target, objects => objects with { Select = [select] });
            var after = await ObjectsFixture.ReadAsync(target);
            // why: the controller gives each namespace its account
            var made = after
                .Keys.Except(before.Keys)
                .Where(name => !name.StartsWith("serviceaccounts", StringComparison.Ordinal));
            Assert.Equal(expected.Order(StringComparer.Ordinal), made);
            Assert.Equal(expected.Length, report.Objects!.Equal);
        }
    }

    [Fact, Slow]
    public async Task A_full_rehearsal_and_a_failed_preflight_write_nothing()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var anonymous = target.KubeconfigOf("nobody");
        var before = await VersionsAsync(target);

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            RunAsync(target, objects => objects with { Kubeconfig = anonymous })
        );
        Assert.Equal(before, await VersionsAsync(target));
        var report = await RunAsync(
            target,
            objects => ObjectsFixture.Everything(objects) with { Rehearse = RehearsalMode.Only }
        );

        Assert.Equal(before, await VersionsAsync(target));
        Assert.Contains("may not create", refused.Message, StringComparison.Ordinal);
        Assert.NotEmpty(refused.Hint);
        Assert.Equal(
            [ObjectsSteps.Preflight, ObjectsSteps.Stage, ObjectsSteps.Rehearse],
            report.Steps.Select(step => step.Step)
        );
        Assert.Empty(report.Findings.Where(finding => finding.Code == "objects.would-be-refused"));
        Assert.Empty(Directory.GetFiles(_fixture.Runs, "staged.*", SearchOption.AllDirectories));
    }

    [Fact, Slow]
    public async Task The_restore_waits_for_a_server_that_is_killed_and_restarted_mid_run()
    {
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var killed = new TaskCompletionSource();
        _fixture.Reported = reported =>
        {
            if (reported.Step == ObjectsSteps.Load && reported.Kind == RunEventKind.Progressed && killed.TrySetResult())
            {
                target.KillAsync(Cancellation).GetAwaiter().GetResult();
                _ = target.StartAgainAsync(cancellationToken: Cancellation);
            }
        };

        var report = await RunAsync(target, ObjectsFixture.Everything);

        Assert.True(killed.Task.IsCompleted);
        Assert.Empty(report.Findings.Where(finding => finding.Severity == Severity.Critical));
        ObjectsFixture.AssertSame(dataset.Objects, await ObjectsFixture.ReadAsync(target));
    }

    private static ObjectsInventory Shop(ObjectsInventory objects) =>
        objects with
        {
            Select = ["namespace/shop,kind=Deployment", "namespace/shop,kind=ReplicaSet", "kind=ReplicationController"],
        };

    private async Task<RestoreReport> RunAsync(
        ApiServer target,
        Func<ObjectsInventory, ObjectsInventory>? change = null
    )
    {
        File.Copy((await dataset.GetAsync()).Archive, _fixture.Archive, overwrite: true);
        return await _fixture.RunAsync(ObjectsFixture.Inventory(target, change));
    }

    private static async Task AssertOwnedAsync(ApiServer server, string part, string owner, string kind = "configmap")
    {
        string[] uid = ["-n", "shop", "get", kind, owner, "-o", "jsonpath={.metadata.uid}"];
        string[] found = ["-n", "shop", "get", "configmap", part, "-o", "jsonpath={.metadata.ownerReferences[0].uid}"];
        var expected = (await server.KubectlAsync(uid, Cancellation)).Succeeded().Output;
        Assert.Equal(expected, (await server.KubectlAsync(found, Cancellation)).Succeeded().Output);
    }

    /// <summary>Every object except the self-renewing ones, with its resource version, which any write changes.</summary>
    private static async Task<string> VersionsAsync(ApiServer server)
    {
        var kinds =
            "namespaces,configmaps,services,deployments,statefulsets,cronjobs,jobs,pods,roles,clusterroles,crds,pv,pvc,ingresses";
        string[] question =
        [
            "get",
            kinds,
            "-A",
            "-o",
            "jsonpath={range .items[*]}{.kind}/{.metadata.namespace}/{.metadata.name}={.metadata.resourceVersion}{\"\\n\"}{end}",
        ];
        return (await server.KubectlAsync(question, Cancellation)).Succeeded().Output;
    }

    public void Dispose() => _fixture.Dispose();
}
