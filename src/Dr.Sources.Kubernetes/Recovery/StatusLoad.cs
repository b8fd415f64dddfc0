using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Restores the captured status of objects, if the inventory asks for it.</summary>
internal sealed class StatusLoad(ApiClient client, TypeMatch types, StagedObjects staged, ObjectsInventory inventory)
{
    private readonly ObjectWriter _writer = new(client);

    /// <param name="wave">The wave's name.</param>
    /// <param name="folder">The run's folder.</param>
    /// <exception cref="ClusterException">The connection to the server failed.</exception>
    public async Task<WaveResult> WriteAsync(string wave, string folder, CancellationToken cancellationToken)
    {
        var tally = new WaveTally();
        if (inventory.Status == StatusMode.None)
        {
            return tally.ToResult(wave);
        }

        var byName = staged.Objects.ToDictionary(item => (item.Name.Type.Name, item.Name.Namespace, item.Name.Name));
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = inventory.Connections,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            StagedLines.Read<ObjectStatus>(StagedObjects.StatusIn(folder)),
            options,
            async (status, token) =>
            {
                if (byName.GetValueOrDefault((status.Type, status.Namespace, status.Name)) is { } one)
                {
                    await WriteAsync(one, status, tally, token);
                }
            }
        );
        return tally.ToResult(wave);
    }

    private async Task WriteAsync(
        StagedObject one,
        ObjectStatus status,
        WaveTally tally,
        CancellationToken cancellationToken
    )
    {
        if (
            one.IsKept(inventory)
            || one.Name.Type.Name == CloudNativePg.Clusters
            || types.For(one.Name) is not { } name
        )
        {
            return;
        }

        try
        {
            var patch = new JsonObject { ["status"] = status.Status.DeepClone() };
            var subresource = types.HasStatus(name.Type) ? "status" : null;
            await _writer.MergeAsync(name, patch, cancellationToken, subresource);
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            // An object that could not be written has already been reported.
        }
        catch (ClusterException e) when (Refusals.IsOfObject(e))
        {
            tally.Report(Refusals.OfStatus(one.Name, e, inventory));
        }
    }
}
