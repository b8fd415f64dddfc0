using System.Text;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>What <see cref="TwinTests"/> does not reach: encrypted Secrets, tokens, a killed run, points alone, and results that are not whole.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class UndoTests : EncryptedRelease
{
    private const string Undo = "restore namespace/shop --before-deletion --yes --json";
    private const string Record = "secret/sh.helm.release.v1.web.v1";

    private const string Stamp = """
        {apiVersion: v1, kind: List, items: [
          {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicy, metadata: {name: stamp}, spec: {reinvocationPolicy: Never,
            matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}]},
            mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"stamp": "yes"}}}'}}]}},
          {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicyBinding, metadata: {name: stamp}, spec: {policyName: stamp}}]}
        """;

    [Fact]
    public async Task An_uninstalled_release_with_encrypted_records_returns_whole_after_a_killed_run()
    {
        var managers = await ManagersAsync();
        using var service = await Objects.FollowAsync(Cancellation);
        await KubectlAsync(
            $$$"""patch {{{Record}}} --patch={"metadata":{"labels":{"status":"uninstalling"}},"stringData":{"release":"gone"}}"""
        );
        await KubectlAsync(
            $"delete deployment/web serviceaccount/robot clusterrolebinding/web clusterrole/web {Record}"
        );
        await KubectlAsync("delete configmap/web -n default");
        await KubectlAsync("wait secret/login --for=delete");
        using (var killed = RunningProgram.Start(Stage.Restore(Undo.Split(' '))))
        {
            Assert.True(await killed.ReachesAsync("begin objects/secrets", Cancellation));
            await killed.KillAsync(Cancellation);
        }

        var run = Path.GetFileName(
            Assert.Single(Directory.GetDirectories(Stage.Folder, "run-*", SearchOption.AllDirectories))
        );
        var report = (await RunAsync($"resume {run} --json")).AssertExitCode(0);

        Assert.Equal("deployed", await KubectlAsync($"get {Record} -o jsonpath={{.metadata.labels.status}}"));
        Assert.Equal(managers, await ManagersAsync());
        await KubectlAsync("get configmap/web -n default");
        Assert.Contains("objects.token-reissued", Codes(report));
        await AssertRobotMayListNodesAsync();
        var token = await KubectlAsync("get secret/login -o jsonpath={.data.token}");
        await KubectlAsync("delete secret/login");
        (await RunAsync("restore secret/login -n shop --yes")).AssertExitCode(0);
        Assert.Equal(token, await KubectlAsync("get secret/login -o jsonpath={.data.token}"));
        await KubectlAsync("delete serviceaccount/robot");
        await KubectlAsync("wait secret/login --for=delete");
        (await RunAsync("restore sa/robot -n shop --yes")).AssertExitCode(0);
        await AssertRobotMayListNodesAsync();

        await KubectlAsync("create secret generic sh.helm.release.v1.web.v2");
        await KubectlAsync("label secret sh.helm.release.v1.web.v2 owner=helm name=web status=deployed version=2");
        Assert.Contains(
            "objects.newer-release",
            Codes((await RunAsync($"restore {Record} -n shop --from latest --yes --json")).AssertExitCode(3))
        );
    }

    [Fact]
    public async Task A_point_alone_returns_passwords_and_rights_or_withholds_the_workload()
    {
        // Another cluster in the same etcd has a namespace of the same name.
        const string Foreign =
            """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"foreign","namespace":"shop"}}""";
        (await Server.Etcd.ExecAsync(["put", "/tenant/configmaps/shop/foreign", Foreign], Cancellation)).Succeeded();
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("delete namespace/shop clusterrolebinding/web clusterrole/web");

        var restored = (await RunAsync(Undo)).AssertExitCode(3);

        Assert.Equal(["objects older", "Secrets older"], Missed(restored));
        Assert.Equal(Password, await KubectlAsync("get deployment/web -o jsonpath={..env[0].value}"));
        await AssertRobotMayListNodesAsync();

        await KubectlAsync("delete deployment/web");
        Stage.CanProve(kubernetes: Stage.Folder);
        Assert.Contains(
            "objects.redacted",
            Codes((await RunAsync("restore deploy/web -n shop --yes --json")).AssertExitCode(3))
        );
        Assert.Empty(await KubectlAsync("get deployments -o name"));
    }

    [Fact]
    public async Task Points_alone_name_an_earlier_deletion_and_have_what_was_left_during_a_slow_one()
    {
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("delete deployment/web");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        Assert.Equal(
            ["Deployment/shop/web notRestored"],
            Missed((await RunAsync("restore namespace/shop --yes --json")).AssertExitCode(3))
        );

        await Server.ApplyAsync(
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: slow, namespace: shop, finalizers: [example.com/slow]}}",
            Cancellation
        );
        await KubectlAsync("delete namespace/shop --wait=false");
        await KubectlAsync("wait configmap/slow --for=jsonpath={.metadata.deletionTimestamp}");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("""patch configmap/slow --type=merge --patch={"metadata":{"finalizers":null}}""");
        await KubectlAsync("wait namespace/shop --for=delete --timeout=2m");
        (await RunAsync(Undo)).AssertExitCode(3);
        await KubectlAsync("get configmap/slow serviceaccount/robot");
    }

    [Fact]
    public async Task A_job_keeps_its_completed_work_also_if_an_earlier_run_has_left_it_held()
    {
        const string Job = """
            {apiVersion: batch/v1, kind: Job, metadata: {name: half, namespace: shop}, spec: {parallelism: 2, completions: 3, completionMode: Indexed,
              template: {spec: {restartPolicy: Never, containers: [{name: main, image: none}]}}}}
            """;
        const string Progress =
            "get job/half -o jsonpath={.status.completedIndexes},{.spec.suspend},{.spec.parallelism}";
        await Server.ApplyAsync(Job, Cancellation);
        await KubectlAsync(
            """patch job/half --subresource=status --type=merge --patch={"status":{"succeeded":2,"completedIndexes":"0,1"}}"""
        );
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("delete job/half");

        (await RunAsync("restore job/half -n shop --yes")).AssertExitCode(0);
        Assert.Equal("0,1,false,2", await KubectlAsync(Progress));

        await KubectlAsync(
            """patch job/half --field-manager=dr-restore --patch={"spec":{"suspend":true,"parallelism":0}}"""
        );
        (await RunAsync("restore job/half -n shop --yes")).AssertExitCode(0);
        Assert.Equal("0,1,false,2", await KubectlAsync(Progress));
    }

    [Fact]
    public async Task A_claim_on_other_storage_a_later_object_and_a_stamp_are_reported_and_are_no_damage()
    {
        static string Disk(string name) =>
            $$"""
                {apiVersion: v1, kind: List, items: [
                  {apiVersion: v1, kind: PersistentVolume, metadata: {name: {{name}} }, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
                    persistentVolumeReclaimPolicy: Retain, csi: {driver: disks.example.com, volumeHandle: {{name}} } } },
                  {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop},
                    spec: {accessModes: [ReadWriteOnce], volumeName: {{name}}, resources: {requests: {storage: 1Gi} } } }]}
                """;
        await Server.ApplyAsync(Disk("with-data"), Cancellation);
        await Server.ApplyAsync(Stamp, Cancellation);
        await KubectlAsync("""patch pvc/data --type=merge --patch={"metadata":{"finalizers":null}}""");
        using var service = await Objects.FollowAsync(Cancellation);
        var revision = await Server.Etcd.Gateway.RevisionAsync(Cancellation);
        await KubectlAsync("create configmap late");
        await KubectlAsync("delete configmap/late deployment/web pvc/data");
        await Server.ApplyAsync(Disk("empty"), Cancellation);
        // Returns when the changes up to now are stored.
        (await RunAsync("restore namespace/shop --dry-run")).AssertExitCode(0);

        var report = (await RunAsync($"restore namespace/shop --at-revision {revision} --yes --json")).AssertExitCode(
            3
        );

        Assert.Equal(
            [
                "objects notRestored",
                "PersistentVolumeClaim/shop/data notRestored",
                "ConfigMap/shop/late notRestored",
                "persistentvolumeclaims shop/data notRestored",
            ],
            Missed(report)
        );
        Assert.Contains("objects.differs", Codes(report));
        await KubectlAsync("""patch pvc/data --type=merge --patch={"metadata":{"finalizers":null}}""");
        await KubectlAsync("delete pvc/data");
        var reason =
            $"{report.Json["rows"]!.AsArray().Single(row => $"{row!["name"]}" == "PersistentVolumeClaim/shop/data")!["reason"]}";
        (await RunAsync($"{reason.Split('`')[^2]["dr-restore ".Length..]} --yes")).AssertExitCode(0);
        Assert.Equal("with-data", await KubectlAsync("get pvc/data -o jsonpath={.spec.volumeName}"));
    }

    [Fact]
    public async Task History_has_one_entry_for_each_command_of_Helm_although_its_records_are_encrypted()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await HelmAsync($"install blog {LabGitea.Chart} --set nodes=null");
        await HelmAsync($"upgrade blog {LabGitea.Chart} --set nodes=null,nodePort=30301");
        await HelmAsync("rollback blog");
        await HelmAsync("uninstall blog");
        // Returns when the changes up to now are stored.
        (await RunAsync("restore namespace/shop --dry-run")).AssertExitCode(0);

        var history = (await RunAsync("history namespace/shop")).AssertExitCode(0).Output;

        var rows = history
            .Split('\n')
            .Where(line => line.Contains("  --at", StringComparison.Ordinal))
            .Select(line => line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .ToList();
        Assert.Equal(
            [
                "helm install shop/blog, revision 1",
                "helm upgrade or rollback shop/blog, revision 1 to 2",
                "helm upgrade or rollback shop/blog, revision 2 to 3",
                "helm uninstall shop/blog, revision 3",
            ],
            rows.Select(row => row[2].Split(':')[0])
        );
        Assert.Contains(
            "nodePort: 30301",
            (await RunAsync($"get latest service/gitea -n shop {rows[2][1]}")).Output,
            StringComparison.Ordinal
        );

        async Task HelmAsync(string line) =>
            (
                await StockTools.RunAsync(
                    Path.Combine(Lab.Root, "eng/conda-tool.sh"),
                    ["helm", "--kubeconfig", Server.Kubeconfig, "-n", "shop", .. line.Split(' ')],
                    cancellationToken: Cancellation
                )
            ).Succeeded();
    }

    [Fact]
    public async Task A_restore_says_that_it_wrote_nothing_unless_it_wrote_at_least_a_Secret()
    {
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        Assert.StartsWith("nothing was written", await HeadlineAsync(), StringComparison.Ordinal);

        await KubectlAsync($"delete {Record}");
        Assert.Equal("restored and verified", await HeadlineAsync());

        async Task<string> HeadlineAsync() =>
            $"{(await RunAsync("restore namespace/shop --from latest --yes --json")).Json["headline"]}";
    }

    private static IEnumerable<string> Missed(ProgramResult report) =>
        from row in report.Json["rows"]!.AsArray()
        where $"{row["state"]}" != "reached"
        select $"{row["name"]} {row["state"]}";

    private static IEnumerable<string> Codes(ProgramResult report) =>
        report.Json["findings"]!.AsArray().Select(finding => $"{finding!["code"]}");

    private async Task AssertRobotMayListNodesAsync()
    {
        var token = Encoding.UTF8.GetString(
            Convert.FromBase64String(await KubectlAsync("get secret/login -o jsonpath={.data.token}"))
        );
        await KubectlAsync($"--kubeconfig={Server.WriteKubeconfig($"token: {token}")} get nodes");
    }

    private Task<string> ManagersAsync() =>
        KubectlAsync(
            $"get deployment/web clusterrole/web {Record} --show-managed-fields -o jsonpath={{.items[*].metadata.managedFields}}"
        );
}
