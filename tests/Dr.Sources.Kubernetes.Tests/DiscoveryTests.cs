using Dr.Infrastructure.KubernetesApi;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Discovery on a real server.</summary>
/// <remarks>It has its own API server, because other classes add types to the shared one.</remarks>
public sealed class DiscoveryTests(SharedApiServer shared) : IClassFixture<SharedApiServer>
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("1.34", "v1")]
    [InlineData("1.20", "v1beta1", Traits = [Tier.Name, Tier.Slow])]
    public async Task Everything_that_kubectl_sees_is_found(string version, string cronJobs)
    {
        var server = await shared.GetAsync(KubernetesVersion.Of(version));
        using var client = await Clusters.ConnectAsync(server);

        var types = await new Discovery(client).ReadAsync(Cancellation);
        var seen = (
            await server.KubectlAsync(["api-resources", "--verbs=list", "-o", "name"], Cancellation)
        ).Succeeded();

        var names = seen.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(name => name.Trim());
        Assert.Equal(
            names.Order(StringComparer.Ordinal),
            types.Preferred.Where(type => type.Allows("list")).Select(type => type.Name).Order(StringComparer.Ordinal)
        );
        Assert.Equal(cronJobs, types.Preferred.Single(type => type.Name == "cronjobs.batch").Version);
        Assert.Contains("status", types.SubresourcesOf(types.Find("apps/v1", "Deployment")!));
    }

    [Fact, Slow]
    public async Task Ingresses_that_two_groups_serve_are_the_same_objects_and_taken_once()
    {
        var server = await shared.GetAsync(KubernetesVersion.V120);
        var space = await Clusters.NewSpaceAsync(server);
        await server.ApplyAsync(
            $"""
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata: {"{"}name: twice, namespace: {space}{"}"}
            spec: {"{"}defaultBackend: {"{"}service: {"{"}name: web, port: {"{"}number: 80{"}}}}"}
            """,
            Cancellation
        );
        using var client = await Clusters.ConnectAsync(server);

        var types = await new Discovery(client).ReadAsync(Cancellation);
        var old = types.Find("extensions/v1beta1", "Ingress")!;
        var good = types.Exported.Single(type => type.Kind == "Ingress");

        Assert.Equal("networking.k8s.io", good.Group);
        Assert.Contains((old, good), types.ServedTwice);
        Assert.Equal(await UidAsync(client, old, space), await UidAsync(client, good, space));
    }

    private static async Task<string?> UidAsync(ApiClient client, ResourceType type, string space)
    {
        var found = await client.FindAsync(new ObjectName(type, space, "twice"), Cancellation);
        return (string?)found!["metadata"]!["uid"];
    }
}
