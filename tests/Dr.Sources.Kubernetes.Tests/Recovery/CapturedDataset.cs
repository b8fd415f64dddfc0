using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>The whole dataset, exported once on first use from a real server that is then shut down.</summary>
public sealed class CapturedDataset : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("captured");
    private readonly Lazy<Task> _capture;

    public CapturedDataset()
        : this(KubernetesVersion.V134) { }

    internal CapturedDataset(KubernetesVersion version) => _capture = new Lazy<Task>(() => CaptureAsync(version));

    public string Archive => _folder.File("objects.tar");

    /// <summary>The objects that a restore should produce, by name.</summary>
    public SortedDictionary<string, JsonObject> Objects { get; private set; } = [];

    /// <summary>The number of objects of each type on the server, except Secrets.</summary>
    public IReadOnlyDictionary<string, int> Counts { get; private set; } = new Dictionary<string, int>();

    public async Task<CapturedDataset> GetAsync()
    {
        await _capture.Value;
        return this;
    }

    public void Dispose() => _folder.Dispose();

    private async Task CaptureAsync(KubernetesVersion version)
    {
        var stop = TestContext.Current.CancellationToken;
        await using var source = await ApiServer.StartAsync(new ApiServerOptions { Version = version }, stop);
        await ObjectDataset.LoadAsync(source, stop);
        await source.CreateAsync(ObjectDataset.AtTheLimits("shop"), stop);
        await source.ApplyAsync(Circle, stop);
        await LinkAsync(source, "first", "second", stop);
        await LinkAsync(source, "second", "first", stop);
        await LinkAsync(source, "part", "web", stop, "Deployment", "apps/v1");
        Counts = await CountAsync(source, stop);
        await ExportedObjects.WriteAsync(source, Archive, stop);
        Objects = ObjectsFixture.AsRestored(await ObjectsFixture.ReadAsync(source));
    }

    private static async Task<Dictionary<string, int>> CountAsync(ApiServer server, CancellationToken stop)
    {
        using var client = await Clusters.ConnectAsync(server);
        var types = await new Discovery(client).ReadAsync(stop);
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var type in types.Exported.Where(type => type.Allows("list") && type.Kind != "Secret"))
        {
            counts[type.Name] = (await Clusters.TakeAsync(new ObjectList(client, type))).Names.Count;
        }

        return counts;
    }

    private const string Circle = """
        {"apiVersion": "v1", "kind": "List", "items": [
          {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "first", "namespace": "shop"}},
          {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "second", "namespace": "shop"}},
          {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "part", "namespace": "shop"}}]}
        """;

    private static async Task LinkAsync(
        ApiServer server,
        string part,
        string owner,
        CancellationToken stop,
        string kind = "ConfigMap",
        string version = "v1"
    )
    {
        string[] question = ["-n", "shop", "get", kind, owner, "-o", "jsonpath={.metadata.uid}"];
        var uid = (await server.KubectlAsync(question, stop)).Succeeded().Output;
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["ownerReferences"] = new JsonArray(
                    new JsonObject
                    {
                        ["apiVersion"] = version,
                        ["kind"] = kind,
                        ["name"] = owner,
                        ["uid"] = uid,
                        ["controller"] = true,
                    }
                ),
            },
        };
        string[] link = ["-n", "shop", "patch", "configmap", part, "--type=merge", "-p", patch.ToJsonString()];
        (await server.KubectlAsync(link, stop)).Succeeded();
    }
}
