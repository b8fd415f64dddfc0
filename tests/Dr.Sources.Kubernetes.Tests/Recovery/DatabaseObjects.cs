using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>An archive with the objects of a database, and a real API server that has CloudNativePG's type but no operator.</summary>
public abstract class DatabaseObjects(SharedApiServer shared) : IAsyncLifetime
{
    protected const string Owned = """
        "ownerReferences": [{"apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "name": "db", "uid": "old", "controller": true}]
        """;

    private const string Request = """
        "spec": {"accessModes": ["ReadWriteOnce"], "volumeMode": "Filesystem", "resources": {"requests": {"storage": "1Gi"} } }
        """;

    private static readonly ResourceType s_clusters = new("postgresql.cnpg.io", "v1", "Cluster", "clusters", true);

    private ApiServer _server = null!;

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected string Space { get; } = $"db-{Guid.NewGuid():N}";

    protected string Clone => $"{Space}-2";

    private protected ObjectsFixture Fixture { get; } = new();

    public async ValueTask InitializeAsync() => _server = await shared.GetAsync();

    public ValueTask DisposeAsync()
    {
        Fixture.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected (ResourceType, JsonObject) Cluster(
        string spec = """{"imageName": "postgresql:17"}""",
        string metadata = ""
    ) =>
        Made.Object(s_clusters, Space, "db", $$""" "spec": {{spec}}, "status": {"targetPrimary": "db-1"} """, metadata);

    protected (ResourceType, JsonObject) Claim(string name, string metadata = "") =>
        Made.Object(Made.Claims, Space, name, Request, metadata);

    protected (ResourceType, JsonObject) Instance(string name, string role) =>
        Claim(name, $$"""{{Owned}}, "labels": {"cnpg.io/instanceRole": "{{role}}", "cnpg.io/pvcRole": "PG_DATA"}""");

    protected (ResourceType, JsonObject) Set(int replicas, string metadata = "", string container = "\"args\": []") =>
        Made.Object(
            Made.StatefulSets,
            Space,
            "pg",
            $$"""
            "spec": {"serviceName": "pg", "replicas": {{replicas}}, "selector": {"matchLabels": {"a": "b"} },
              "template": {"metadata": {"labels": {"a": "b"} }, "spec": {"containers": [{"name": "c", "image": "spilo", {{container}} }]} },
              "volumeClaimTemplates": [{"metadata": {"name": "data"}, {{Request}} }]}
            """,
            metadata
        );

    protected Task WriteAsync(params (ResourceType, JsonObject)[] objects)
    {
        const string Spec = """
            "spec": {"group": "postgresql.cnpg.io", "scope": "Namespaced", "conversion": {"strategy": "None"},
              "names": {"plural": "clusters", "singular": "cluster", "kind": "Cluster", "listKind": "ClusterList"},
              "versions": [{"name": "v1", "served": true, "storage": true, "subresources": {"status": {}},
                "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}
            """;
        var definition = Made.Object(Made.Definitions, null, s_clusters.Name, Spec);
        return ExportedObjects.WriteAsync([definition, Made.Space(Space), .. objects], Fixture.Archive, Cancellation);
    }

    protected Task<RestorePlan> PlanAsync(ExistingMode existing = ExistingMode.Keep, bool isClone = false)
    {
        var inventory = ObjectsFixture.Inventory(
            _server,
            objects =>
                objects with
                {
                    IsTargeted = true,
                    Namespaces = [Space],
                    Existing = existing,
                    NamespaceMapping = isClone ? new Dictionary<string, string> { [Space] = Clone } : null,
                }
        );
        return Fixture.Restoring().PlanAsync(inventory, Fixture.Source, [], Cancellation);
    }

    protected Task<RestoreReport> RunAsync(RestorePlan plan) =>
        Fixture.Restoring().RunAsync(plan, Fixture.Source, Cancellation);

    protected async Task<string> KubectlAsync(string line, string? space = null) =>
        (await _server.KubectlAsync(["-n", space ?? Space, .. line.Split(' ')], Cancellation)).Succeeded().Output;
}
