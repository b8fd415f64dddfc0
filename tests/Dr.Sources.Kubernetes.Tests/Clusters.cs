using System.Globalization;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Common helpers for these tests.</summary>
internal static class Clusters
{
    private static int s_spaces;

    public static ResourceType ConfigMaps { get; } = new("", "v1", "ConfigMap", "configmaps", true);

    public static ResourceType Secrets { get; } = new("", "v1", "Secret", "secrets", true);

    public static ClusterConnectionOptions Options(string kubeconfig) => new() { Kubeconfig = kubeconfig };

    public static Task<ApiClient> ConnectAsync(ApiServer server) => ConnectAsync(Options(server.Kubeconfig));

    public static Task<ApiClient> ConnectAsync(ClusterConnectionOptions options) =>
        ApiClient.ConnectAsync(options, TimeProvider.System, TestContext.Current.CancellationToken);

    /// <summary>Creates a namespace and returns its name.</summary>
    public static async Task<string> NewSpaceAsync(ApiServer server)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"test-{Interlocked.Increment(ref s_spaces)}");
        await server.CreateAsync([NewObject.Namespace(name)], TestContext.Current.CancellationToken);
        return name;
    }

    /// <summary>A namespace with the given number of ConfigMaps <c>map-0000</c> …</summary>
    public static async Task<string> NewSpaceAsync(ApiServer server, int count)
    {
        var space = await NewSpaceAsync(server);
        var maps = Enumerable.Range(0, count).Select(number => NewObject.ConfigMap(space, MapName(number), []));
        await server.CreateAsync(maps, TestContext.Current.CancellationToken);
        return space;
    }

    public static string MapName(int number) => string.Create(CultureInfo.InvariantCulture, $"map-{number:d4}");

    /// <summary>Reads a list as a consumer must: objects received before a restart are discarded.</summary>
    public static async Task<Listing> TakeAsync(ObjectList list, Func<int, Task>? afterEach = null)
    {
        var names = new List<string>();
        var started = new List<ListStarted>();
        await foreach (var what in list.ReadAsync(TestContext.Current.CancellationToken))
        {
            switch (what)
            {
                case ListStarted one:
                    started.Add(one);
                    names.Clear();
                    break;
                case ListedObject one:
                    var name = (string)one.ToJson()["metadata"]!["name"]!;
                    // why: every namespace gets a ConfigMap with the cluster's CA some time after it is created
                    if (name != "kube-root-ca.crt")
                    {
                        names.Add(name);
                        await (afterEach?.Invoke(names.Count) ?? Task.CompletedTask);
                    }

                    break;
                case ListEnded end:
                    return new Listing(names, started, end);
            }
        }

        throw new InvalidOperationException("the list ended without saying so");
    }

    internal sealed record Listing(IReadOnlyList<string> Names, IReadOnlyList<ListStarted> Started, ListEnded End);
}
