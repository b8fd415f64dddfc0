using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class ObjectListStreamingTests(SharedApiServer shared)
{
    private const int Objects = 300;
    private const int ObjectBytes = 20_000;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_long_list_keeps_neither_earlier_objects_nor_a_whole_page()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server);
        await server.CreateAsync(Enumerable.Range(0, Objects).Select(number => LargeMap(space, number)), Cancellation);
        using var client = await Clusters.ConnectAsync(server);
        var (objects, buffers) = (new List<WeakReference<ListedObject>>(), new HashSet<byte[]>());
        var reachable = int.MaxValue;

        await foreach (var item in new ObjectList(client, Clusters.ConfigMaps, space).ReadAsync(Cancellation))
        {
            if (item is ListedObject listed)
            {
                Assert.True(MemoryMarshal.TryGetArray(listed.Utf8Json, out var bytes));
                buffers.Add(bytes.Array!);
                objects.Add(new(listed));
            }

            if (item is ListedObject && objects.Count == Objects)
            {
                GC.Collect();
                reachable = objects.Count(reference => reference.TryGetTarget(out _));
            }
        }

        Assert.InRange(reachable, 1, 3);
        Assert.InRange(buffers.Sum(buffer => buffer.Length), ObjectBytes, Objects * ObjectBytes / 4);
    }

    private static NewObject LargeMap(string space, int number) =>
        NewObject.ConfigMap(
            space,
            $"map-{number:d5}",
            new() { ["data"] = new JsonObject { ["text"] = new string('x', ObjectBytes) } }
        );
}
