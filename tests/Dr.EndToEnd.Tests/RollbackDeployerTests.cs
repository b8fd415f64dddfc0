using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A rollback waits until what has deployed the mistake is stopped, and each hint achieves that. No such controller runs.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class RollbackDeployerTests : RollbackCluster
{
    private const string OfRelease =
        "labels: {app.kubernetes.io/managed-by: Helm}, annotations: {meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop";

    [Fact]
    public async Task Fleet_in_another_cluster_needs_the_option_and_the_report_says_what_to_revert()
    {
        await DeployMistakeAsync($"{OfRelease}, objectset.rio.cattle.io/id: default-apps-web}}");

        (await RunAsync(RollBack)).AssertError(1, "the Fleet bundle apps-web", "gitrepo/NAME", "--suspended");
        var report = (await RunAsync($"{RollBack} --suspended")).AssertExitCode(0);

        Assert.Matches(
            @"objects.deployer .* set deployments.apps shop/web back to old\. Only then set spec.paused",
            OnOneLine(report)
        );
    }

    [Fact]
    public async Task A_HelmChart_is_found_by_its_release()
    {
        await DefineAsync("helm.cattle.io", "HelmChart");
        await ApplyAsync(
            "{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: web, namespace: kube-system}, spec: {targetNamespace: shop}}",
            "{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: web, namespace: default}, spec: {}}"
        );
        await DeployMistakeAsync($"{OfRelease}}}");

        await FollowHintAsync("the HelmChart kube-system/web");
        var report = (await RunAsync(RollBack)).AssertExitCode(0);

        Assert.Contains("server/manifests", OnOneLine(report), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ApplicationSet_and_a_parent_must_leave_the_sync_policy_alone()
    {
        const string Syncs = "spec: {syncPolicy: {automated: {}}}";
        await DefineAsync("argoproj.io", "Application", "ApplicationSet");
        await ApplyAsync(
            $"{{apiVersion: argoproj.io/v1, kind: Application, metadata: {{name: root, namespace: default}}, {Syncs} }}",
            $"{{apiVersion: argoproj.io/v1, kind: ApplicationSet, metadata: {{name: all, namespace: default, labels: {{argocd.argoproj.io/instance: root}} }}, spec: {{template: {{ {Syncs} }} }} }}"
        );
        var uid = await KubectlAsync("get applicationset/all -o jsonpath={.metadata.uid}");
        await ApplyAsync(
            $"{{apiVersion: argoproj.io/v1, kind: Application, metadata: {{name: web, namespace: default, ownerReferences: [{{apiVersion: argoproj.io/v1, kind: ApplicationSet, name: all, uid: {uid} }}] }}, spec: {{}} }}"
        );
        await DeployMistakeAsync("labels: {argocd.argoproj.io/instance: web}");

        await FollowHintAsync("the ApplicationSet default/all");
        (await RunAsync(RollBack)).AssertError(1, "argocd app set root --sync-policy none");
        await KubectlAsync("""patch application/root --type=merge -p {"spec":{"syncPolicy":null}}""");

        (await RunAsync(RollBack)).AssertExitCode(0);
    }

    [Fact]
    public async Task CloudNativePG_is_hibernated_and_the_rollback_wakes_it()
    {
        await DefineAsync("postgresql.cnpg.io", "Cluster");
        await ApplyAsync(
            "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: pg, namespace: shop}, spec: {instances: 1}}"
        );
        var uid = await FieldAsync("cluster/pg", ".metadata.uid");
        await ApplyAsync(
            $"{{apiVersion: v1, kind: Pod, metadata: {{name: pg-1, namespace: shop, ownerReferences: [{{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, name: pg, uid: {uid}, controller: true}}] }}, spec: {{containers: [{{name: main, image: pg}}] }} }}"
        );
        await Stage.BackUpAsync(Cancellation);

        await FollowHintAsync("leave the operator running");
        Assert.Contains(
            "hibernation",
            await FieldAsync("cluster/pg", ".metadata.annotations"),
            StringComparison.Ordinal
        );
        await KubectlAsync("-n shop delete pod/pg-1");
        var report = (await RunAsync(RollBack)).AssertExitCode(0);
        Assert.DoesNotContain(
            "hibernation",
            await FieldAsync("cluster/pg", ".metadata.annotations"),
            StringComparison.Ordinal
        );

        var undo = await RunAsync(UndoOf(report));
        Assert.Contains("cnpg.io/hibernation=off", OnOneLine(undo), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_deployer_is_named_and_history_has_one_row_for_a_rollback_and_one_for_its_undo()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await ApplyAsync(Workload("Deployment", "web", "old"));
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop set image deploy/web main=bad --field-manager=pipeline");
        await KubectlAsync("-n shop create configmap later --from-literal=a=b");
        await Objects.AwaitStoredAsync(Cancellation);

        var report = (await RunAsync(RollBack)).AssertExitCode(0);
        (await RunAsync(UndoOf(report))).AssertExitCode(0);
        await Objects.AwaitStoredAsync(Cancellation);

        Assert.Matches("objects.deployer .*the field manager pipeline", OnOneLine(report));
        var history = (await RunAsync("history namespace/shop")).AssertExitCode(0);
        var rows = history.Output.Split('\n').Where(line => line.Contains("  --at", StringComparison.Ordinal));
        Assert.Collection(
            rows.SkipWhile(row => !row.Contains("rollback", StringComparison.Ordinal)),
            row => Assert.Matches(@"rollback run-\S+ of namespace/shop .* is undone by", row),
            row => Assert.Matches(@"undo run-\S+ of .*to undo it: dr-restore rollback", row)
        );
    }

    private static string OnOneLine(ProgramResult result)
    {
        TestContext.Current.TestOutputHelper?.WriteLine(result.Output);
        return Regex.Replace(result.Output, @"\s+", " ");
    }

    private async Task DefineAsync(string group, params string[] kinds)
    {
        await ApplyAsync([.. kinds.Select(kind => Definition(group, kind))]);
        await KubectlAsync("wait --for=condition=Established crd --all");
    }

    private async Task DeployMistakeAsync(string metadata)
    {
        await ApplyAsync(Workload("Deployment", "web", "old", metadata: metadata));
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop set image deploy/web main=bad");
    }

    /// <summary>Runs the one kubectl command of a refusal.</summary>
    private async Task FollowHintAsync(string reason)
    {
        var refusal = await RunAsync(RollBack);
        refusal.AssertError(1, reason);
        var command = Assert.Single(Regex.Matches(refusal.Error, "`kubectl ([^`]*)`")).Groups[1].Value;
        await KubectlAsync(command.Replace("'", "", StringComparison.Ordinal));
    }
}
