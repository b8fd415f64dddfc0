using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A rollback that cannot finish does not begin, and one that is interrupted starts nothing.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class RollbackRefusalTests : RollbackCluster
{
    private const string Frozen = """
        {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: frozen}, spec: {validations: [{expression: 'false'}],
          matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}}},
        {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: frozen},
          spec: {policyName: frozen, validationActions: [Deny]}}
        """;

    [Fact]
    public async Task Controllers_and_its_own_webhook_are_named_before_anything_changes()
    {
        await ApplyAsync(Definition("helm.toolkit.fluxcd.io", "HelmRelease"));
        await KubectlAsync("wait --for=condition=Established crd --all");
        var uid = await FieldAsync("basket/full", ".metadata.uid");
        await ApplyAsync(
            "{apiVersion: helm.toolkit.fluxcd.io/v1, kind: HelmRelease, metadata: {name: web, namespace: shop}, spec: {suspend: false}}",
            Workload(
                "Deployment",
                "web",
                "old",
                metadata: "labels: {helm.toolkit.fluxcd.io/name: web, helm.toolkit.fluxcd.io/namespace: shop}"
            ),
            Workload(
                "Deployment",
                "till",
                "old",
                metadata: $"ownerReferences: [{{apiVersion: shop.example/v1, kind: Basket, name: full, uid: {uid}, controller: true}}]"
            )
        );
        await Stage.BackUpAsync(Cancellation);
        await ApplyAsync(
            """
            {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: own}, webhooks: [{name: own.shop.example,
              sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {name: web, namespace: shop}},
              rules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}]}]}
            """
        );

        (await RunAsync(RollBack)).AssertError(
            1,
            "flux suspend helmrelease web",
            "operator of Basket",
            "--suspended",
            "failurePolicy"
        );

        Assert.Equal("1 1", await FieldAsync("deploy", "..metadata.generation"));
        await KubectlAsync("delete validatingwebhookconfiguration/own");
        await KubectlAsync("""-n shop patch helmrelease/web --type=merge -p {"spec":{"suspend":true}}""");
        (await RunAsync($"{RollBack} --suspended")).AssertExitCode(0);
        Assert.Equal("true", await FieldAsync("helmrelease/web", ".spec.suspend"));
    }

    [Fact]
    public async Task Argo_CD_KEDA_and_a_silent_node_are_obstacles_until_they_are_dealt_with()
    {
        await ApplyAsync(Definition("argoproj.io", "Application"), Definition("keda.sh", "ScaledObject"));
        await KubectlAsync("wait --for=condition=Established crd --all");
        await ApplyAsync(
            "{apiVersion: argoproj.io/v1, kind: Application, metadata: {name: web, namespace: default}, spec: {syncPolicy: {automated: {}}}}",
            "{apiVersion: keda.sh/v1, kind: ScaledObject, metadata: {name: queue, namespace: shop}, spec: {scaleTargetRef: {name: web}}}",
            Workload(
                "Deployment",
                "web",
                "old",
                metadata: "annotations: {argocd.argoproj.io/tracking-id: 'web:apps/Deployment:shop/web'}"
            )
        );
        await Stage.BackUpAsync(Cancellation);
        await ApplyAsync(
            "{apiVersion: v1, kind: Node, metadata: {name: silent}, status: {conditions: [{type: Ready, status: Unknown}]}}",
            "{apiVersion: v1, kind: Pod, metadata: {name: stuck, namespace: shop}, spec: {nodeName: silent, containers: [{name: main, image: new}]}}"
        );

        (await RunAsync($"{RollBack} --suspended")).AssertError(
            1,
            "argocd app set web",
            "scaledobject/queue",
            "node silent does not respond"
        );

        await KubectlAsync("-n shop delete pod/stuck node/silent --force");
        await KubectlAsync("-n shop annotate scaledobject/queue autoscaling.keda.sh/paused=true");
        await KubectlAsync("""-n default patch application/web --type=merge -p {"spec":{"syncPolicy":null}}""");
        (await RunAsync(RollBack)).AssertExitCode(0);
        await AssertImagesAsync("old");
    }

    [Fact]
    public async Task A_killed_rollback_blocks_another_and_starts_no_workload_without_its_settings()
    {
        await ApplyAsync(Workload("Deployment", "web", "old", "replicas: 2"));
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("""-n shop patch configmap settings -p {"data":{"colour":"blue"}}""");
        await ApplyAsync(
            "{apiVersion: v1, kind: Pod, metadata: {name: slow, namespace: shop}, spec: {nodeName: worker, containers: [{name: main, image: new}]}}"
        );
        using var running = RunningProgram.Start(Stage.Restore(RollBack.Split(' ')));
        await KubectlAsync("-n shop wait deploy/web --for=jsonpath={.spec.replicas}=0 --timeout=5m");
        var run = Regex.Match((await running.KillAsync(Cancellation)).Error, "run: (.*)").Groups[1].Value;
        await KubectlAsync("-n shop delete pod/slow --force");
        await ApplyAsync(Frozen);

        (await RunAsync(RollBack)).AssertError((int)Errors.ErrorCode.LeaseHeld, $"resume {run}");
        (await RunAsync($"resume {run}")).AssertError(1, "shop/settings", $"--from {run}");
        await AssertImagesAsync("");

        // This point has the Deployment without replicas.
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("delete validatingadmissionpolicybinding/frozen");
        await KubectlAsync("-n shop create configmap meanwhile");
        var resumed = (await RunAsync($"resume {run}")).AssertExitCode(3);

        Assert.Contains("shop/meanwhile: NOT RESTORED", resumed.Output, StringComparison.Ordinal);
        Assert.Equal("meanwhile= obsolete= settings=red", await SettingsAsync("shop"));
        await AssertImagesAsync("old old");
        (await RunAsync(RollBack)).AssertExitCode(0);
        Assert.Equal("2", await FieldAsync("deploy/web", ".spec.replicas"));
    }

    [Fact]
    public async Task A_request_that_cannot_work_is_refused()
    {
        await KubectlAsync("""-n shop patch configmap settings -p {"data":{"colour":"blue"}}""");
        await ApplyAsync(Frozen);

        (await RunAsync("rollback namespace/shop --yes")).AssertError(2, "--at or --from");
        (await RunAsync("rollback deploy/web --from latest --yes")).AssertError(2, "not a namespace");
        (await RunAsync("rollback namespace/shop -n other --from latest --yes")).AssertError(2, "another namespace");
        (await RunAsync("rollback ns/kube-system --from latest --yes")).AssertError(2, "the cluster itself");
        (await RunAsync("rollback ns/shop --from run-20261122T031000Z-7f3a9c --yes")).AssertError(2, "no run");
        (await RunAsync(RollBack)).AssertError(1, "cannot roll back", "frozen");

        Assert.Equal("obsolete= settings=blue", await SettingsAsync("shop"));
    }
}
