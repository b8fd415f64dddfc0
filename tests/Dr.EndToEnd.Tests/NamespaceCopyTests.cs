using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary><c>restore --as</c>.</summary>
[Collection(Lanes.Objects)]
public sealed class NamespaceCopyTests : ShopCluster
{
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
            $"cluster: {Stage.Cluster}\nobjects: {{kubeconfig: {Server.Kubeconfig}, namespaceMapping: {{shop: other}}}}",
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
        await Server.ApplyAsync(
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
    public async Task A_clone_uses_its_own_services_and_what_could_reach_other_data_stays_stopped()
    {
        var addresses = new Dictionary<string, string>
        {
            ["own"] = "web.shop.svc,web.shop",
            ["ip"] = await KubectlAsync("-n shop get service web -o jsonpath={.spec.clusterIP}"),
            ["encoded"] = Convert.ToBase64String("http://web.shop.svc"u8),
            ["outside"] = "postgres://app:Xq7vLp2w@db.example.com/app",
        };
        foreach (var (name, address) in addresses)
        {
            await KubectlAsync($"-n shop create secret generic {name} --from-literal=TARGET={address}");
            await KubectlAsync($"-n shop create deployment {name} --image=none --replicas=2");
            await KubectlAsync($"-n shop set env deployment/{name} --from=secret/{name}");
        }

        const string Pod = "containers: [{name: main, image: none, envFrom: [{secretRef: {name: ip}}]}]";
        await Server.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: List, items: [
              {apiVersion: v1, kind: Pod, metadata: {name: tool, namespace: shop}, spec: { {{Pod}} } },
              {apiVersion: batch/v1, kind: Job, metadata: {name: load, namespace: shop}, spec: {template: {spec: {restartPolicy: Never, {{Pod}} } } } },
              {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: shop},
                spec: {selector: {matchLabels: {a: b} }, template: {metadata: {labels: {a: b} }, spec: { {{Pod}} } } } }]}
            """,
            Cancellation
        );
        await KubectlAsync("-n shop delete ingress web");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var report = (await RunAsync("restore namespace/shop --as copy --yes --json")).AssertExitCode(3).Json;

        Assert.Equal(
            Convert.ToBase64String("web.copy.svc,web.copy"u8),
            await KubectlAsync("-n copy get secret own -o jsonpath={.data.TARGET}")
        );
        Assert.Equal("0 0 0 2,0,dr-restore/stopped,true", await RunningAsync());
        Assert.Contains("db.example.com", $"{report}", StringComparison.Ordinal);
        Assert.DoesNotContain("Xq7vLp2w", $"{report}", StringComparison.Ordinal);
        Assert.DoesNotContain("notRestored", $"{report}", StringComparison.Ordinal);

        var commands = report["findings"]!
            .AsArray()
            .Where(finding => $"{finding!["severity"]}" == "warning")
            .Select(finding => $"{finding!["hint"]}".Split('`')[1]);
        var script = string.Join(" && ", commands)
            .Replace("kubectl", $"{StockTools.Kubectl} --kubeconfig {Server.Kubeconfig}", StringComparison.Ordinal);
        (await StockTools.RunAsync("sh", ["-c", script], cancellationToken: Cancellation)).Succeeded();
        Assert.Equal("2 2 2 2,1,,", await RunningAsync());

        Task<string> RunningAsync() =>
            KubectlAsync(
                "-n copy get deployments,jobs,pods,daemonsets -o jsonpath={..spec.replicas},{..parallelism},{..schedulingGates[0].name},{..nodeSelector.*}"
            );
    }
}
