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
}
