using System.Text.Json.Nodes;
using Dr.Providers.Cluster.Client;
using Dr.Testing.Servers;

namespace Dr.Providers.Tests.Cluster;

// why alone: the heap is that of the whole process, and other tests hold tens of MiB for minutes
[CollectionDefinition(nameof(ObjectListMemoryTests), DisableParallelization = true)]
[Collection(nameof(ObjectListMemoryTests))]
public sealed class ObjectListMemoryTests(BareServer bare) : IClassFixture<BareServer>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Memory_stays_flat_over_twenty_thousand_objects()
    {
        var space = await Clusters.NewSpaceAsync(bare.Server);
        await bare.Server.CreateAsync(Enumerable.Range(0, 20_000).Select(number => BigMap(space, number)), Stop);
        using var client = await Clusters.ConnectAsync(bare.Server);
        var (count, held) = (0, new List<long>());

        await foreach (var what in new ObjectList(client, Clusters.ConfigMaps, space).ReadAsync(Stop))
        {
            if (what is ListedObject && ++count % 2000 == 0)
            {
                held.Add(GC.GetTotalMemory(forceFullCollection: true));
            }
        }

        Assert.InRange(count, 20_000, 20_001);
        // why from the least: pools give back what earlier tests left in them, which would hide a leak. 180 bytes an object are more
        Assert.InRange(held[^1] - held.Min(), 0, 3 << 20);
    }

    private static NewObject BigMap(string space, int number) =>
        NewObject.ConfigMap(
            space,
            $"map-{number:d5}",
            new() { ["data"] = new JsonObject { ["text"] = new string('x', 1000) } }
        );
}
