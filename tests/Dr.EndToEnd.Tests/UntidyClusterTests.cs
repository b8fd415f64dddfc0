using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Proofs;
using Dr.Sources.Kubernetes.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Clusters with add-ons that are broken, forbidden or careless, under the default configuration.</summary>
[Collection(Lanes.Objects)]
public sealed class UntidyClusterTests(SharedMariaDb databases)
{
    private const string Password = "Zq7x41c9e0b27d";

    private const string Untidy = $$"""
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1beta1.metrics.k8s.io}
        spec: {group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100,
          insecureSkipTLSVerify: true, service: {namespace: kube-system, name: metrics-server} }
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: billing, namespace: default}, data: {DB_PASSWORD: {{Password}} } }
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_dead_metrics_api_a_forbidden_type_and_a_leak_do_not_prevent_the_etcd_and_database_backup()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        var stage = objects.Stage;
        await WholePoint.AddDatabaseAsync(stage, await databases.GetAsync(), Cancellation);
        stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        await DefineAsync(server, "management.cattle.io", "Token");
        var role = (await stage.Service("rbac", Stage.Cluster).RunAsync(Cancellation)).AssertExitCode(0).Output;
        await server.ApplyAsync(role, Cancellation);
        var account = await server.KubeconfigOfAccountAsync(ExportRole.Namespace, ExportRole.Name, Cancellation);
        objects.Read(account);
        await server.ApplyAsync(Untidy, Cancellation);
        await DefineAsync(server, "queues.example.com", "Topic");

        // All three are notices: the metrics API stores nothing, and etcd has the topics and the redacted value.
        var check = (await stage.Service("check", "--json").RunAsync(Cancellation)).AssertExitCode(0);
        var backup = (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(0);

        Assert.DoesNotContain("cattle.io", role, StringComparison.Ordinal);
        string[] gaps = ["objects.api-down metrics.k8s.io/v1beta1", "objects.type-unlisted topics.queues.example.com"];
        Assert.Empty(gaps.Except(Findings(check.Json)));
        Assert.Empty(gaps.Append("objects.leak password").Except(Findings(backup.Json)));
        Assert.Equal(PointState.Proven, await stage.StateAsync(Cancellation));
        var export = await objects.OpenAsync(backup, Cancellation);
        var billing = export.Read(export.Index.Single(entry => entry.Name == "billing"));
        Assert.Equal("REDACTED-BY-DR", (string)billing["data"]!["DB_PASSWORD"]!);

        objects.Read(account, "leaks: block");
        var warned = (await stage.Service("check", "--json").RunAsync(Cancellation)).AssertExitCode(3);
        var withheld = (await stage.BackUpAsync(Cancellation)).AssertExitCode(3);

        Assert.Contains(Findings(warned.Json), finding => finding.StartsWith("objects.leak", StringComparison.Ordinal));
        Assert.Equal("objects", (string)Assert.Single(withheld.Json["missing"]!.AsArray())!);
    }

    [Fact, Slow]
    public async Task A_backup_names_the_object_with_a_leak_without_verbose()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        await server.ApplyAsync(Untidy, Cancellation);
        var call = objects.Stage.Service("backup", Stage.Cluster);
        var plain = new Dictionary<string, string>(call.Environment) { ["DR_VERBOSE"] = "0" };

        var backup = (await (call with { Environment = plain }).RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Contains("look like secrets in configmaps default/billing\n", backup.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("objects/export", backup.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, backup.Output + backup.Error, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_type_with_a_dead_conversion_webhook_is_named_and_the_git_trees_stay()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(server);
        await DefineAsync(server, "queues.example.com", "Topic");
        await server.ApplyAsync(
            "{apiVersion: queues.example.com/v1, kind: Topic, metadata: {name: a, namespace: default}}",
            Cancellation
        );
        const string Patch = """
            [{"op": "add", "path": "/spec/versions/-", "value": {"name": "v2", "served": true, "storage": false, "schema": {"openAPIV3Schema": {"type": "object"}}}},
             {"op": "add", "path": "/spec/conversion", "value": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1/"}}}}]
            """;
        (
            await server.KubectlAsync(
                ["patch", "crd", "topics.queues.example.com", "--type=json", "-p", Patch],
                Cancellation
            )
        ).Succeeded();
        objects.Read(server.Kubeconfig, "git: {generic: generic, deployment: deployment}");

        var backup = (await objects.Stage.BackUpAsync(Cancellation)).AssertExitCode(3);

        Assert.Contains("objects.type-unlisted topics.queues.example.com", Findings(backup.Json));
        Assert.Contains("objects.git-skipped git", Findings(backup.Json));
        Assert.False(Directory.Exists(objects.Stage.File("generic")));
    }

    [Fact, Slow]
    public async Task Another_etcd_prefix_is_not_damage()
    {
        await using var server = await ApiServer.StartAsync(
            new ApiServerOptions { ExtraFlags = ["--etcd-prefix=/other"] },
            Cancellation
        );
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        objects.Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        (await objects.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var verified = await objects
            .Stage.Restore("verify", "latest", "--depth", "opened", "--record")
            .RunAsync(Cancellation);
        await objects.Stage.Prove().RunAsync(Cancellation);

        Assert.Contains("objects.not-in-snapshot", verified.AssertExitCode(3).Output, StringComparison.Ordinal);
        Assert.Equal(PointState.Proven, await objects.Stage.StateAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task A_restore_reports_what_it_cannot_restore()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var objects = ObjectStage.Create(server);
        await DefineAsync(server, "snapshot.storage.k8s.io", "VolumeSnapshot");
        await server.ApplyAsync(
            """
            {apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshot, metadata: {name: old, namespace: default}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: doomed, namespace: default, finalizers: [example.com/hold]}}
            ---
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: copy, namespace: default}, spec: {
              accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}},
              dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: old}}}
            """,
            Cancellation
        );
        (await objects.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        (
            await server.KubectlAsync(
                ["delete", "--wait=false", "configmap/doomed", "volumesnapshot/old"],
                Cancellation
            )
        ).Succeeded();
        await File.WriteAllTextAsync(
            objects.Stage.File("target.yaml"),
            $"cluster: {Stage.Cluster}\nobjects: {{kubeconfig: {server.Kubeconfig}}}\n",
            Cancellation
        );
        string[] run = ["run", "latest", "--inventory", "target.yaml", "--yes", "--json"];

        var restore = await objects
            .Stage.Restore([.. run, "--select", "namespace/default", "--select", "namespace/biling"])
            .RunAsync(Cancellation);

        var findings = Findings(restore.AssertExitCode(3).Json);
        Assert.Contains("objects.selector-unmatched namespace/biling", findings);
        Assert.Contains(
            findings,
            finding =>
                finding.StartsWith("objects.terminating", StringComparison.Ordinal)
                && finding.EndsWith("doomed", StringComparison.Ordinal)
        );
        Assert.Empty(s_cautions.Except(findings.Select(finding => finding.Split(' ')[0])));
        Assert.NotEqual(0, (await server.KubectlAsync(["get", "volumesnapshot/old"], Cancellation)).ExitCode);
    }

    private static readonly string[] s_cautions = ["objects.volume-snapshot", "objects.claim-data-source"];

    private static List<string> Findings(JsonNode report) =>
        [.. report["findings"]!.AsArray().Select(finding => $"{finding!["code"]} {finding["subject"]}")];

    private static async Task DefineAsync(ApiServer server, string group, string kind)
    {
        var plural = $"{kind.ToLowerInvariant()}s";
        await server.ApplyAsync(
            $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: {{plural}}.{{group}}, annotations: {api-approved.kubernetes.io: "unapproved, for a test"} }
            spec: {group: {{group}}, scope: Namespaced, names: {kind: {{kind}}, plural: {{plural}} },
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object} } }]}
            """,
            Cancellation
        );
        await Waiting.UntilAsync(
            $"{plural} are served",
            Waiting.WaitTimeout,
            async stop => (await server.KubectlAsync(["get", $"{plural}.{group}"], stop)).ExitCode == 0,
            Cancellation
        );
    }
}
