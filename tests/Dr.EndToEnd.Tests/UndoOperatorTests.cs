using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The objects that CloudNativePG's operator would find. The operator does not run.</summary>
[Collection(Lanes.Objects)]
public sealed class UndoOperatorTests : ShopCluster
{
    private const string Definition = """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: clusters.postgresql.cnpg.io},
          spec: {group: postgresql.cnpg.io, scope: Namespaced, names: {kind: Cluster, plural: clusters},
            versions: [{name: v1, served: true, storage: true, subresources: {status: {}},
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """;

    private const string Cluster = "apiVersion: postgresql.cnpg.io/v1, kind: Cluster";

    [Fact, Slow]
    public async Task A_deleted_Cluster_returns_without_its_status_and_its_claim_without_an_owner()
    {
        await CreateClusterAsync();
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("-n shop delete pvc/db-1 service/db-rw secret/db-app cluster/db --wait=false");
        await Server.KubectlAsync(
            ["-n", "shop", "patch", "pvc/db-1", "-p", """{"metadata":{"finalizers":null}}"""],
            Cancellation
        );

        (await RunAsync("restore namespace/shop --from latest --yes")).AssertExitCode(0);

        Assert.Empty(await KubectlAsync("-n shop get cluster/db -o jsonpath={.status}"));
        Assert.Empty(await KubectlAsync("-n shop get pvc/db-1 -o jsonpath={.metadata.ownerReferences}"));
        Assert.Empty(await KubectlAsync("-n shop get service/db-rw --ignore-not-found"));
        Assert.Equal(
            "db",
            await KubectlAsync("-n shop get secret/db-app -o jsonpath={.metadata.ownerReferences[0].name}")
        );

        await File.WriteAllTextAsync(
            Stage.File("export.yaml"),
            $"cluster: {Stage.Cluster}\nobjects: {{kubeconfig: {Server.Kubeconfig}, status: custom, existing: update}}",
            Cancellation
        );
        (await RunAsync("run latest --inventory export.yaml --select Cluster/shop/db --yes")).AssertExitCode(0);
        Assert.Empty(await KubectlAsync("-n shop get cluster/db -o jsonpath={.status}"));
    }

    private async Task CreateClusterAsync()
    {
        await Server.ApplyAsync(Definition, Cancellation);
        await KubectlAsync("wait --for=condition=Established crd/clusters.postgresql.cnpg.io");
        await Server.ApplyAsync($$"""{ {{Cluster}}, metadata: {name: db, namespace: shop} }""", Cancellation);
        var uid = await KubectlAsync(
            """-n shop patch cluster/db --subresource=status --type=merge -p {"status":{"targetPrimary":"db-1"}} -o jsonpath={.metadata.uid}"""
        );
        var owned =
            $$"""namespace: shop, ownerReferences: [{ {{Cluster}}, name: db, uid: {{uid}}, controller: true}]""";
        await Server.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: List, items: [
              {apiVersion: v1, kind: Secret, metadata: {name: db-app, {{owned}} } },
              {apiVersion: v1, kind: Service, metadata: {name: db-rw, {{owned}} }, spec: {ports: [{port: 5432}]} },
              {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: db-1, {{owned}} },
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } } }]}
            """,
            Cancellation
        );
    }
}
