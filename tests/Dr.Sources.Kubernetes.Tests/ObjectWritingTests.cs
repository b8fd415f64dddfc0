using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Creating, applying, merging and replacing on a real server.</summary>
public sealed class ObjectWritingTests(SharedApiServer shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_object_is_created_once()
    {
        var (client, name) = await ScenarioAsync();
        using var own = client;

        await client.CreateAsync(name.Type, name.Namespace, Map(name, "1"), ApiWrite.Plain, Cancellation);
        var taken = await Assert.ThrowsAsync<ClusterException>(() =>
            client.CreateAsync(name.Type, name.Namespace, Map(name, "2"), ApiWrite.Plain, Cancellation)
        );

        Assert.Equal(ClusterErrorKind.AlreadyExists, taken.Kind);
        Assert.Equal("1", await ValueAsync(client, name));
    }

    [Fact]
    public async Task Apply_is_idempotent_and_takes_over_fields_of_another_manager()
    {
        var (client, name) = await ScenarioAsync();
        using var own = client;
        await (await shared.GetAsync()).ApplyAsync(Encoding.UTF8.GetString(Map(name, "0").Span), Cancellation);

        await client.ApplyAsync(name, Map(name, "1"), Cancellation);
        await client.ApplyAsync(name, Map(name, "1"), Cancellation);

        Assert.Equal("1", await ValueAsync(client, name));
    }

    [Fact]
    public async Task A_dry_run_is_validated_and_creates_nothing()
    {
        var (client, name) = await ScenarioAsync();
        using var own = client;
        var rehearsal = new ApiWrite { DryRun = true };

        await client.CreateAsync(name.Type, name.Namespace, Map(name, "1"), rehearsal, Cancellation);
        var invalid = await Assert.ThrowsAsync<ClusterException>(() =>
            client.CreateAsync(
                name.Type,
                name.Namespace,
                Map(name with { Name = "Not_A_Name" }, "1"),
                rehearsal,
                Cancellation
            )
        );

        Assert.Equal(ClusterErrorKind.Invalid, invalid.Kind);
        Assert.Contains("Not_A_Name", invalid.Message, StringComparison.Ordinal);
        Assert.NotEmpty(invalid.Status!.Causes);
        Assert.Null(await client.FindAsync(name, Cancellation));
    }

    [Fact]
    public async Task Merge_and_replace_update_an_object_and_a_stale_replace_is_a_conflict()
    {
        var (client, name) = await ScenarioAsync();
        using var own = client;
        await client.CreateAsync(name.Type, name.Namespace, Map(name, "1"), ApiWrite.Plain, Cancellation);

        await client.MergeAsync(name, Utf8("""{"data":{"value":"2"}}"""), ApiWrite.Plain, Cancellation);
        Assert.Equal("2", await ValueAsync(client, name));
        await client.MergeAsync(name, Utf8("""{"data":{"value":"3"}}"""), new ApiWrite { DryRun = true }, Cancellation);
        Assert.Equal("2", await ValueAsync(client, name));
        var before = (await client.FindAsync(name, Cancellation))!;
        await client.ReplaceAsync(name, Map(name, "4"), Cancellation);
        Assert.Equal("4", await ValueAsync(client, name));

        var conflict = await Assert.ThrowsAsync<ClusterException>(() =>
            client.ReplaceAsync(name, Utf8(before.ToJsonString()), Cancellation)
        );
        Assert.Equal(ClusterErrorKind.Conflict, conflict.Kind);
    }

    [Fact]
    public async Task A_status_is_written_separately_from_its_object()
    {
        var server = await shared.GetAsync();
        var (client, map) = await ScenarioAsync();
        using var own = client;
        var type = new ResourceType("", "v1", "PersistentVolumeClaim", "persistentvolumeclaims", true);
        var name = new ObjectName(type, map.Namespace, "claim");
        await server.ApplyAsync(
            $"""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {"{"}name: claim, namespace: {map.Namespace}{"}"}
            spec: {"{"}accessModes: [ReadWriteOnce], resources: {"{"}requests: {"{"}storage: 1Gi{"}}}"}
            """,
            Cancellation
        );

        var status = new ApiWrite { Subresource = "status" };
        await client.MergeAsync(name, Utf8("""{"status":{"phase":"Bound"}}"""), status, Cancellation);

        Assert.Equal("Bound", (string?)(await client.FindAsync(name, Cancellation))!["status"]!["phase"]);
    }

    [Fact]
    public async Task Names_with_colons_and_other_special_characters_are_found()
    {
        var (client, _) = await ScenarioAsync();
        using var own = client;
        var type = new ResourceType("rbac.authorization.k8s.io", "v1", "ClusterRole", "clusterroles", false);

        var found = await client.FindAsync(
            new ObjectName(type, null, "system:controller:job-controller"),
            Cancellation
        );

        Assert.Equal("system:controller:job-controller", (string?)found!["metadata"]!["name"]);
    }

    [Fact]
    public async Task A_type_that_the_server_lacks_is_not_found()
    {
        var (client, _) = await ScenarioAsync();
        using var own = client;
        var type = new ResourceType("nowhere.example", "v1", "Nothing", "nothings", false);

        var missing = await Assert.ThrowsAsync<ClusterException>(() =>
            Clusters.TakeAsync(new ObjectList(client, type))
        );

        Assert.Equal(ClusterErrorKind.NotFound, missing.Kind);
        Assert.Contains("nothings.nowhere.example", missing.Message, StringComparison.Ordinal);
    }

    private async Task<(ApiClient Client, ObjectName Name)> ScenarioAsync()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server);
        return (await Clusters.ConnectAsync(server), new ObjectName(Clusters.ConfigMaps, space, "map"));
    }

    private static async Task<string?> ValueAsync(ApiClient client, ObjectName name) =>
        (string?)(await client.FindAsync(name, Cancellation))!["data"]!["value"];

    private static ReadOnlyMemory<byte> Map(ObjectName name, string value) =>
        Utf8(
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "ConfigMap",
                ["metadata"] = new JsonObject { ["name"] = name.Name, ["namespace"] = name.Namespace },
                ["data"] = new JsonObject { ["value"] = value },
            }.ToJsonString()
        );

    private static ReadOnlyMemory<byte> Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
