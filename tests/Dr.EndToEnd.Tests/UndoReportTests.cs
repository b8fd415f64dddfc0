using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The rows for what <c>restore</c> does not take back.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class UndoReportTests : IAsyncLifetime
{
    private const string Site = """
        {apiVersion: v1, kind: List, items: [
          {apiVersion: v1, kind: Namespace, metadata: {name: shop}},
          {apiVersion: v1, kind: Namespace, metadata: {name: blog}},
          {apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: shop}},
          {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
            spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets},
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}]}
        """;

    private ApiServer _server = null!;
    private ObjectStage _objects = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Stage Stage => _objects.Stage;

    public async ValueTask InitializeAsync()
    {
        _server = await ApiServer.StartAsync(new(), Cancellation);
        _objects = ObjectStage.Create(_server, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Environment["KUBECONFIG"] = _server.Kubeconfig;
        await _server.ApplyAsync(Site, Cancellation);
        await KubectlAsync("wait crd/widgets.example.com --for=condition=Established");
    }

    [Fact]
    public async Task Objects_that_a_point_lacks_are_named_and_fail_only_an_overwrite()
    {
        await KubectlAsync("create secret generic old");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("create serviceaccount late");
        await KubectlAsync("create serviceaccount late -n blog");
        var owner = await KubectlAsync("get configmap/app -o jsonpath={.metadata.uid}");
        await _server.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: ConfigMap,
              metadata: {name: owned, namespace: shop, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: app, uid: {{owner}} }]} }
            """,
            Cancellation
        );

        var kept = (await RestoreAsync("namespace/shop --from latest")).AssertExitCode(0);
        var overwritten = (await RestoreAsync("namespace/shop --from latest --overwrite")).AssertExitCode(3);
        Stage.CanProve(kubernetes: Stage.Folder);
        var exported = await RestoreAsync("namespace/shop --from latest --overwrite");

        Assert.All([kept, overwritten, exported], report => Assert.Equal(["ServiceAccount/shop/late"], Named(report)));
        Assert.Contains("dr-restore rollback namespace/shop --from 2", overwritten.Output, StringComparison.Ordinal);
        await KubectlAsync("get serviceaccount/late");
    }

    [Fact]
    public async Task What_a_command_did_in_another_namespace_is_named_and_not_written()
    {
        const string Wrong = """
            {apiVersion: v1, kind: List, items: [
              {apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: shop}, data: {site: staging}},
              {apiVersion: v1, kind: ConfigMap, metadata: {name: staging, namespace: blog}}]}
            """;
        await _server.ApplyAsync(
            "{apiVersion: example.com/v1, kind: Widget, metadata: {name: main, namespace: blog}}",
            Cancellation
        );
        using var service = await _objects.FollowAsync(Cancellation);
        var revision = await _server.Etcd.Gateway.RevisionAsync(Cancellation);
        await _server.ApplyAsync(Wrong, Cancellation);

        // Returns when the changes up to now are stored.
        (await RestoreAsync("namespace/shop --dry-run")).AssertExitCode(0);
        Assert.Equal(
            ["ConfigMap/blog/staging"],
            Named(await RestoreAsync($"namespace/shop --at-revision {revision} --overwrite"))
        );

        await KubectlAsync("delete configmap/app crd/widgets.example.com");
        Assert.Equal(
            ["CustomResourceDefinition/widgets.example.com", "Widget/blog/main"],
            Named((await RestoreAsync("namespace/shop --before-deletion")).AssertExitCode(3))
        );
        Assert.Empty(await KubectlAsync("get crd -o name"));
    }

    [Fact]
    public async Task A_type_that_cannot_be_listed_does_not_prevent_a_restore()
    {
        const string Conversion = """
            [{"op": "add", "path": "/spec/versions/-", "value": {"name": "v2", "served": true, "storage": false, "schema": {"openAPIV3Schema": {"type": "object"}}}},
             {"op": "add", "path": "/spec/conversion", "value": {"strategy": "Webhook",
               "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "shop", "name": "absent"}}}}}]
            """;
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("delete configmap/app");
        await _server.ApplyAsync(
            "{apiVersion: example.com/v1, kind: Widget, metadata: {name: main, namespace: shop}}",
            Cancellation
        );
        (
            await _server.KubectlAsync(
                ["patch", "crd/widgets.example.com", "--type=json", $"--patch={Conversion}"],
                Cancellation
            )
        ).Succeeded();

        var report = (await RestoreAsync("namespace/shop --from latest")).AssertExitCode(0);

        Assert.Contains("objects.history-unread", report.Output, StringComparison.Ordinal);
        await KubectlAsync("get configmap/app");
    }

    [Fact]
    public async Task An_overwrite_is_not_checked_if_the_account_may_not_list_a_type()
    {
        await KubectlAsync("create serviceaccount editor -n blog");
        await KubectlAsync(
            "create clusterrole editor --verb=* --resource=namespaces,configmaps,secrets,serviceaccounts,resourcequotas,pods,crd"
        );
        await KubectlAsync("create clusterrolebinding editor --clusterrole=editor --serviceaccount=blog:editor");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("create role unseen --verb=get --resource=pods");
        Stage.Environment["KUBECONFIG"] = _server.WriteKubeconfig(
            $"token: {await KubectlAsync("create token editor -n blog")}"
        );

        (await RestoreAsync("namespace/shop --from latest")).AssertExitCode(0);
        var report = (await RestoreAsync("namespace/shop --from latest --overwrite")).AssertExitCode(3);

        Assert.Equal(["later objects"], Named(report));
    }

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static IEnumerable<string> Named(ProgramResult report) =>
        report.Json["rows"]!
            .AsArray()
            .Select(row => $"{row!["name"]}")
            .Except(["objects", "Secrets"])
            .Order(StringComparer.Ordinal);

    private Task<ProgramResult> RestoreAsync(string line) =>
        Stage.Restore($"restore {line} --yes --json".Split(' ')).RunAsync(Cancellation);

    private async Task<string> KubectlAsync(string line) =>
        (await _server.KubectlAsync(["-n", "shop", .. line.Split(' ')], Cancellation)).Succeeded().Output;
}
