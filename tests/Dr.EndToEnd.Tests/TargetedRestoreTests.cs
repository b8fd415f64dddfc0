using System.Text;
using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary><c>history</c> and <c>restore</c> against a real API server with its namespace controller.</summary>
[Collection(Lanes.Objects)]
public sealed class TargetedRestoreTests : IAsyncLifetime
{
    private const string Password = "correct-horse-battery";

    private const string Shop = """
        {apiVersion: v1, kind: List, items: [
          {apiVersion: v1, kind: Namespace, metadata: {name: shop}},
          {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {colour: red}},
          {apiVersion: v1, kind: ConfigMap, metadata: {name: obsolete, namespace: shop}},
          {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, stringData: {password: old}},
          {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}] }},
          {apiVersion: shop.example/v1, kind: Basket, metadata: {name: full, namespace: shop}, spec: {items: 1}},
          {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: read, namespace: shop},
           roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}, subjects: [{kind: ServiceAccount, name: default, namespace: shop}]},
          {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop}, spec: {rules: [{host: shop.example}] }}]}
        """;

    private const string Definition = """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: baskets.shop.example}, spec: {group: shop.example, scope: Namespaced,
          names: {kind: Basket, plural: baskets, shortNames: [bk]}, versions: [{name: v1, served: true, storage: true, subresources: {status: {}},
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """;

    private ApiServer _server = null!;
    private ObjectStage _objects = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Stage Stage => _objects.Stage;

    public async ValueTask InitializeAsync()
    {
        _server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        _objects = ObjectStage.Create(_server, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Environment["KUBECONFIG"] = _server.Kubeconfig;
        await _server.ApplyAsync(Definition, Cancellation);
        await KubectlAsync("wait --for=condition=Established crd/baskets.shop.example");
        await _server.ApplyAsync(Shop, Cancellation);
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
    }

    [Fact, Slow]
    public async Task A_deleted_namespace_returns_as_it_was_just_before_its_deletion()
    {
        using var service = await _objects.FollowAsync(Cancellation);
        await KubectlAsync("""-n shop patch configmap settings --patch={"data":{"colour":"blue"}}""");
        await KubectlAsync($$$"""-n shop patch secret login --patch={"stringData":{"password":"{{{Password}}}"}}""");
        await KubectlAsync("""-n shop patch basket full --type=merge --patch={"spec":{"items":2}}""");
        await KubectlAsync(
            """-n shop patch basket full --type=merge --subresource=status --patch={"status":{"paid":true}}"""
        );
        await KubectlAsync(
            """-n shop patch service web --subresource=status --patch={"status":{"conditions":[{"type":"A","status":"True"}]}}"""
        );
        await KubectlAsync($"-n shop create configmap late --from-literal=password={Password}");
        await KubectlAsync("-n shop delete configmap obsolete");
        // It waits for two segments, so the next deletion is not taken for a part of the same command.
        (await RunAsync("restore namespace/shop --dry-run")).AssertExitCode(0);
        await KubectlAsync("-n shop label configmap late team=web");
        await KubectlAsync("delete namespace shop");

        var restored = (await RunAsync("restore namespace/shop --before-deletion --yes --json")).AssertExitCode(3);

        Assert.Equal($"late={Password} settings=blue", await SettingsAsync("shop"));
        Assert.Equal(Password, await PasswordAsync("shop"));
        Assert.Equal(
            "2,30080",
            await KubectlAsync(
                "-n shop get basket/full service/web -o jsonpath={.items[0].spec.items},{.items[1].spec.ports[0].nodePort}"
            )
        );
        Assert.Equal("true", await KubectlAsync("-n shop get basket/full -o jsonpath={.status.paid}"));
        Assert.Equal(
            ["ConfigMap/shop/obsolete"],
            restored.Json["rows"]!
                .AsArray()
                .Where(row => $"{row!["state"]}" != "reached")
                .Select(row => $"{row!["name"]}")
        );

        var history = (await RunAsync("history ns/shop --patch --json")).AssertExitCode(0);
        var changes = Changes(history);

        Assert.Equal(
            [
                "changed ConfigMap/shop/settings",
                "changed Secret/shop/login",
                "changed Basket/shop/full",
                "created ConfigMap/shop/late",
                "deleted ConfigMap/shop/obsolete",
                "changed ConfigMap/shop/late",
                "deleted Namespace/shop",
            ],
            changes.Take(7).Select(change => $"{change["change"]} {change["name"]}")
        );
        Assert.Contains("-  colour: red\n+  colour: blue\n", $"{changes[0]["patch"]}", StringComparison.Ordinal);
        Assert.Null(changes[1]["patch"]);
        Assert.Contains("+  items: 2\n", $"{changes[2]["patch"]}", StringComparison.Ordinal);
        Assert.Equal(
            2,
            Changes(await RunAsync("history bk/full -n shop --all --json"))
                .TakeWhile(change => $"{change["change"]}" == "changed")
                .Count()
        );
        Assert.DoesNotContain(Password, history.Output + restored.Output + restored.Error, StringComparison.Ordinal);

        // The moment that the history prints is just before its change.
        var before = $"{history.Json["entries"]![0]!["before"]}";
        Assert.Contains(
            "colour: red",
            (await RunAsync($"get latest cm/settings -n shop {before}")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            Password,
            (await RunAsync("get latest cm/late -n shop --at now")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
        (await RunAsync($"restore cm/settings -n shop {before} --yes")).AssertExitCode(3);
        Assert.EndsWith("settings=blue", await SettingsAsync("shop"), StringComparison.Ordinal);
        await KubectlAsync("label namespace shop team=new");
        var replaced = await RunAsync($"restore cm/settings secret/login -n shop {before} --overwrite --yes --json");
        Assert.Equal(
            2,
            replaced.AssertExitCode(0).Json["findings"]!
                .AsArray()
                .Count(finding => $"{finding!["code"]}" == "objects.changes-discarded")
        );
        Assert.Equal(
            ($"late={Password} settings=red", "old"),
            (await SettingsAsync("shop"), await PasswordAsync("shop"))
        );
        Assert.Equal("new", await KubectlAsync("get namespace shop -o jsonpath={.metadata.labels.team}"));

        await KubectlAsync("delete namespace shop");
        await KubectlAsync("create namespace shop");
        await KubectlAsync("-n shop create configmap late --from-literal=colour=green");
        await KubectlAsync("-n shop delete configmap late");
        (await RunAsync("restore namespace/shop --before-deletion --yes")).AssertError(2, "two deletions", "--at");
        (await RunAsync("restore cm/late -n shop --yes")).AssertExitCode(0);
        Assert.Equal("late=green", await SettingsAsync("shop"));
        Assert.Empty(Directory.GetDirectories(Stage.Folder, "*.sandbox", SearchOption.AllDirectories));
    }

    [Fact, Slow]
    public async Task A_stored_deletion_is_not_reported_as_the_last_one_when_the_service_is_stopped()
    {
        const string Undo = "restore configmaps -n shop --before-deletion --yes";
        using (await _objects.FollowAsync(Cancellation))
        {
            await KubectlAsync("-n shop delete configmap obsolete");
            await KubectlAsync("-n shop delete secret login");
            await KubectlAsync("-n shop create configmap obsolete --from-literal=colour=green");
            // Returns when the changes up to now are stored.
            (await RunAsync($"{Undo} --dry-run")).AssertExitCode(0);
        }

        await KubectlAsync("-n shop delete configmap settings obsolete");

        // The stored deletion was undone, so the newest stored state is used.
        (await RunAsync(Undo)).AssertExitCode(3);
        Assert.Equal("obsolete=green settings=red", await SettingsAsync("shop"));

        var stillMissing = (await RunAsync("restore secrets -n shop --before-deletion --yes")).AssertExitCode(3);
        Assert.Contains("there may be a later deletion", stillMissing.Output, StringComparison.Ordinal);
        Assert.Equal("old", await PasswordAsync("shop"));
    }

    [Fact, Slow]
    public async Task A_copy_takes_nothing_from_its_original()
    {
        const string Versions =
            "-n shop get configmaps,secrets,services,ingresses,rolebindings -o jsonpath={.items[*].metadata.resourceVersion}";
        var original = await KubectlAsync(Versions);

        (await RunAsync("restore namespace/shop --as copy --dry-run")).AssertExitCode(0);
        Assert.Empty(await KubectlAsync("get namespace copy --ignore-not-found"));
        var report = (await RunAsync("restore namespace/shop --as copy --yes --json")).AssertExitCode(3).Json;

        Assert.Equal(
            ["ingresses.networking.k8s.io copy/web"],
            report["rows"]!.AsArray().Where(row => $"{row!["state"]}" != "reached").Select(row => $"{row!["name"]}")
        );
        Assert.Equal(2, report["findings"]!.AsArray().Count(finding => $"{finding!["code"]}" == "objects.collision"));
        Assert.Equal(original, await KubectlAsync(Versions));
        Assert.Equal(("obsolete= settings=red", "old"), (await SettingsAsync("copy"), await PasswordAsync("copy")));
        Assert.Equal("copy", await KubectlAsync("-n copy get rolebinding read -o jsonpath={.subjects[0].namespace}"));
        Assert.Matches(
            "^3(?!0080)",
            await KubectlAsync("-n copy get service web -o jsonpath={.spec.ports[0].nodePort}")
        );
        Assert.Empty(await KubectlAsync("-n copy get ingresses -o name"));

        await File.WriteAllTextAsync(
            Stage.File("other.yaml"),
            $"cluster: {Stage.Cluster}\nobjects: {{kubeconfig: {_server.Kubeconfig}, namespaceMapping: {{shop: other}}}}",
            Cancellation
        );
        (await RunAsync("run latest --inventory other.yaml --select cm -n shop --yes")).AssertExitCode(0);
        Assert.Equal("obsolete= settings=red", await SettingsAsync("other"));
        (await RunAsync("restore namespace/shop --as Shop --yes")).AssertError(2, "not a valid namespace");
        (await RunAsync("restore namespace/shop --as shop --yes")).AssertError(2, "differs");
    }

    [Fact, Slow]
    public async Task A_copy_gets_no_directory_that_others_use()
    {
        static string Pod(string name, bool isReadOnly) =>
            $$"""
                {apiVersion: apps/v1, kind: Deployment, metadata: {name: {{name}}, namespace: shop}, spec: {replicas: 0, selector: {matchLabels: {a: b} },
                  template: {metadata: {labels: {a: b} }, spec: {volumes: [{name: host, hostPath: {path: /srv} }],
                    containers: [{name: main, image: none, volumeMounts: [{name: host, mountPath: /srv, readOnly: {{isReadOnly}} }]}]} } } }
                """;
        static string Volume(string name) =>
            $$"""
                {apiVersion: v1, kind: PersistentVolume, metadata: {name: {{name}} },
                  spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/{{name}} } } }
                """;
        const string Claim = """
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop},
              spec: {accessModes: [ReadWriteOnce], volumeName: data, resources: {requests: {storage: 1Gi}}}}
            """;
        await _server.ApplyAsync(
            string.Join(
                "\n---\n",
                "",
                Pod("reader", true),
                Pod("writer", false),
                Volume("data"),
                Volume("data-taken/blog").Replace("name: data-taken/", "name: ", StringComparison.Ordinal),
                Claim
            ),
            Cancellation
        );
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        (await RunAsync("restore namespace/shop --as taken --yes")).AssertError(1, "PersistentVolume blog");
        (await RunAsync("restore namespace/shop --as copy --yes")).AssertExitCode(3);

        Assert.Equal("reader", await KubectlAsync("-n copy get deployments -o jsonpath={.items[*].metadata.name}"));
    }

    [Fact, Slow]
    public async Task Without_stored_changes_points_are_compared_and_the_result_is_older()
    {
        await KubectlAsync("delete namespace shop");
        (await RunAsync("restore secret/login -n shop --before-deletion --yes")).AssertExitCode(3);
        Assert.Equal("old", await PasswordAsync("shop"));
        await KubectlAsync("delete namespace shop");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var history = (await RunAsync("history namespace/shop --json")).AssertExitCode(0);

        Assert.StartsWith(
            "--from ",
            $"{Assert.Single(history.Json["entries"]!.AsArray())!["before"]}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            Changes(history),
            change => $"{change["change"]} {change["name"]}" == "deleted Secret/shop/login"
        );
        (await RunAsync("restore namespace/shop --from latest --yes")).AssertError(2, "matches no object");
        (await RunAsync("restore cm/setings -n shop --from previous --yes")).AssertError(
            2,
            "nearest names are ConfigMap/shop/settings"
        );
        (await RunAsync("restore namespace/shpo --yes")).AssertError(2, "Namespace/shop");

        // Without an API server on this machine, the Secrets cannot be read.
        Stage.CanProve(kubernetes: Stage.Folder);
        var partial = (await RunAsync("restore namespace/shop --yes --json")).AssertExitCode(3);

        Assert.Equal(
            ["objects reached", "Secrets notRestored"],
            partial.Json["rows"]!.AsArray().Select(row => $"{row!["name"]} {row["state"]}")
        );
        Assert.Equal("obsolete= settings=red", await SettingsAsync("shop"));
    }

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static List<JsonNode> Changes(ProgramResult history) =>
        [
            .. history.Json["entries"]!
                .AsArray()
                .SelectMany(entry => entry!["changes"]!.AsArray())
                .OfType<JsonNode>()
                .OrderBy(change => (DateTimeOffset)change["time"]!),
        ];

    private Task<ProgramResult> RunAsync(string line) => Stage.Restore(line.Split(' ')).RunAsync(Cancellation);

    private async Task<string> KubectlAsync(string line) =>
        (await _server.KubectlAsync(line.Split(' '), Cancellation)).Succeeded().Output;

    private async Task<string> SettingsAsync(string space) =>
        (
            await KubectlAsync(
                $"-n {space} get configmaps --field-selector=metadata.name!=kube-root-ca.crt -o jsonpath={{range.items[*]}}{{.metadata.name}}={{.data.*}},{{end}}"
            )
        )
            .Replace(',', ' ')
            .Trim();

    private async Task<string> PasswordAsync(string space) =>
        Encoding.UTF8.GetString(
            Convert.FromBase64String(await KubectlAsync($"-n {space} get secret login -o jsonpath={{.data.password}}"))
        );
}
