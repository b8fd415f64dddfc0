using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Stock kubectl, the trees of an export and Dr's restore agree on every object.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectStockToolsTests(SharedObjects shared)
{
    // why: a server serves a type without a schema as v1, but rejects it on creation; a restore adds a schema
    private static readonly string[] s_refused = ["legacies.old.example", "keeps-everything"];
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_export_equals_the_output_of_kubectl_without_the_documented_fields()
    {
        var server = await shared.GetAsync();
        var export = await shared.ExportAsync();
        var types = export.Index.DistinctBy(entry => entry.Type).Select(TypeOf);

        var byKey = await ShownAsync(server, types);

        Assert.True(export.Index.Count > 80, $"{export.Index.Count} objects only");
        Assert.All(
            export.Index,
            entry =>
                AssertSame(
                    ObjectExport.KeyOf(entry),
                    ExpectedExport.Of(byKey[ObjectExport.KeyOf(entry)]),
                    export.Read(entry)
                )
        );
    }

    [Fact]
    public async Task Kubectl_and_a_restore_create_the_same_objects_and_kubectl_finds_no_difference_afterwards()
    {
        await using var stage = ObjectStage.Create(await shared.GetAsync());
        var export = await stage.ExportAsync(Cancellation);
        var overlay = Overlay(export);
        await using var ours = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await using var theirs = await ApiServer.StartAsync(WithQuotas(), Cancellation);

        await RestoreAsync(stage, ours);
        await ApplyAsync(theirs, overlay);
        var diff = await ours.KubectlAsync(["diff", "-k", overlay], Cancellation);

        var (restored, applied) = (await ReadAsync(stage, ours), await ReadAsync(stage, theirs));
        Assert.Equal(applied.Keys, restored.Keys);
        Assert.True(applied.Count > 80, $"{applied.Count} objects only");
        Assert.All(applied, pair => AssertSame(pair.Key, Own(pair.Value), Own(restored[pair.Key])));
        Assert.True(diff.ExitCode == 0, $"{diff.ExitCode}: {diff.Output} {diff.Error}");
    }

    /// <summary>All objects of these types as kubectl shows them, by their keys.</summary>
    private static async Task<Dictionary<string, JsonObject>> ShownAsync(
        ApiServer server,
        IEnumerable<ResourceType> types
    )
    {
        string[] get = ["get", string.Join(',', types.Select(Asked)), "-A", "-o", "json"];
        var shown = JsonNode.Parse((await server.KubectlAsync(get, Cancellation)).Succeeded().Output)!;
        return shown["items"]!.AsArray().Cast<JsonObject>().ToDictionary(KeyOf);
    }

    private static string Asked(ResourceType type) =>
        type.Group.Length == 0 ? type.Plural : $"{type.Plural}.{type.Version}.{type.Group}";

    // why: kubectl creates quotas before the pods that they count, and a quota admits no pod until its controller has counted
    private static ApiServerOptions WithQuotas() =>
        new() { Controllers = [.. new ApiServerOptions().Controllers, "resourcequota"] };

    private static async Task RestoreAsync(ObjectStage stage, ApiServer target)
    {
        var inventory = stage.Stage.File("hosts.yaml");
        File.WriteAllText(
            inventory,
            $"cluster: {Stage.Cluster}\nobjects: {{kubeconfig: {target.Kubeconfig}, volumes: keep, cronJobs: keep, jobs: all, webhooks: write}}\n"
        );
        string[] inspection = ["preflight", "--inventory", inventory, "--point", "latest", "--json"];
        var seen = (await stage.Stage.Restore(inspection).RunAsync(Cancellation)).AssertExitCode(0).Json["cluster"]!;
        Assert.StartsWith("v1.34", (string)seen["version"]!, StringComparison.Ordinal);
        string[] words = ["run", "latest", "--inventory", inventory, "--yes", "--json"];
        // why: points contain no Secrets, and the report lists them as missing
        (await stage.Stage.Restore(words).RunAsync(Cancellation)).AssertExitCode(3);
    }

    /// <summary>The overlay, without the objects that the server would reject from kubectl.</summary>
    private static string Overlay(ObjectExport export)
    {
        foreach (
            var file in Directory
                .EnumerateFiles(export.Trees, "kustomization.yaml", SearchOption.AllDirectories)
                .ToList()
        )
        {
            File.WriteAllLines(file, [.. Kept(File.ReadAllLines(file))]);
        }

        return Path.Combine(export.Trees, "deployment", Stage.Cluster);
    }

    /// <summary>The lines of a kustomization, without the items (one or more lines each) that name a rejected object.</summary>
    private static IEnumerable<string> Kept(IEnumerable<string> lines)
    {
        var isLeftOut = false;
        foreach (var line in lines)
        {
            isLeftOut = line.StartsWith(' ') ? isLeftOut : s_refused.Any(name => Has(line, name));
            if (!isLeftOut)
            {
                yield return line;
            }
        }
    }

    private static async Task ApplyAsync(ApiServer server, string overlay)
    {
        string[] apply = ["apply", "--server-side", "--force-conflicts", "-k", overlay];
        ToolResult? last = null;
        try
        {
            // why: kubectl does not wait for types, accounts and quota counts; a retry creates what failed at first
            await Waiting.UntilAsync(
                "kubectl has applied the overlay",
                s_timeout,
                async token => (last = await server.KubectlAsync(apply, token)).ExitCode == 0,
                Cancellation
            );
        }
        catch (TimeoutException)
        {
            last?.Succeeded();
            throw;
        }

        // why: kubectl sends an apply as YAML, in which the server cannot read the control characters of these objects
        (await server.KubectlAsync(["apply", "-R", "-f", Path.Combine(overlay, "apart")], Cancellation)).Succeeded();
    }

    /// <summary>The objects that a backup would capture from a server, by key, except those that each server creates for itself.</summary>
    private static async Task<SortedDictionary<string, JsonObject>> ReadAsync(ObjectStage stage, ApiServer server)
    {
        stage.Read(server.Kubeconfig);
        var export = await stage.ExportAsync(Cancellation);
        var objects = export
            .Index.Where(entry =>
                !s_refused.Contains(entry.Name) && entry is not { Namespace: "default", Name: "kubernetes" }
            )
            .ToDictionary(ObjectExport.KeyOf, export.Read);
        return new SortedDictionary<string, JsonObject>(objects, StringComparer.Ordinal);
    }

    // why: kubectl writes into it what it has just applied
    private static JsonObject Own(JsonObject content)
    {
        const string lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
        var metadata = content["metadata"]!.AsObject();
        if (
            metadata["annotations"] is JsonObject annotations
            && annotations.Remove(lastApplied)
            && annotations.Count == 0
        )
        {
            metadata.Remove("annotations");
        }

        return content;
    }

    private static bool Has(string line, string name) => line.Contains(name, StringComparison.Ordinal);

    private static ResourceType TypeOf(IndexEntry entry)
    {
        var group = entry.ApiVersion.Contains('/', StringComparison.Ordinal) ? entry.ApiVersion.Split('/')[0] : "";
        var version = entry.ApiVersion.Split('/')[^1];
        return new ResourceType(group, version, entry.Kind, entry.Type.Split('.')[0], entry.Namespace is not null);
    }

    private static string KeyOf(JsonObject content)
    {
        var metadata = content["metadata"]!;
        return $"{content["apiVersion"]} {content["kind"]} {metadata["namespace"]}/{metadata["name"]}";
    }

    private static void AssertSame(string name, JsonObject expected, JsonObject found) =>
        Assert.True(
            JsonNode.DeepEquals(expected, found),
            $"{name}\nexpected {expected.ToJsonString()}\nfound    {found.ToJsonString()}"
        );
}
