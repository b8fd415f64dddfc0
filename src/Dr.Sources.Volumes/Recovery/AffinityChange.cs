using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Recreates a PersistentVolume with the affinity of another node, because that field is immutable. The claim stays bound.</summary>
/// <param name="folder">Keeps the original object, from which an interrupted change continues.</param>
internal sealed class AffinityChange(ApiClient api, string folder)
{
    /// <param name="spareReadyNode">Whether the volume stays if its old node is ready, which then has newer data.</param>
    /// <returns>Why it was not changed; null if it points at the new node.</returns>
    public async Task<string?> RunAsync(VolumeTarget target, bool spareReadyNode, CancellationToken cancellationToken)
    {
        var name = VolumeObjects.NameOf(target.Volume);
        var objects = new VolumeObjects(api, folder);
        var hostname =
            (await FindNodeAsync(target.Host, cancellationToken)).Label(ClusterVolume.HostnameLabel) ?? target.Host;
        if (await api.FindAsync(name, cancellationToken) is { } current)
        {
            if (new ClusterVolume(current).NamedNode == hostname)
            {
                return null;
            }

            if (spareReadyNode && ClusterStorage.IsReady(await FindNodeAsync(target.Node, cancellationToken)))
            {
                return $"its node {target.Node} is still running";
            }

            await objects.SaveAsync(name, current, cancellationToken);
            await objects.DeleteAsync(name, cancellationToken);
        }

        if (await objects.ReadSavedAsync(name, cancellationToken) is not { } saved)
        {
            return "it does not exist";
        }

        await objects.CreateAsync(name, Moved(saved, target.Host, hostname), cancellationToken);
        // A claim is Lost while its volume is gone. A change to it makes the controller bind it again at once.
        if (
            saved.At("spec", "claimRef") is { } owner
            && new ObjectName(ApiTypes.Claims, owner.TextAt("namespace"), owner.TextAt("name")!) is var claim
            && (await api.FindAsync(claim, cancellationToken)).TextAt("spec", "volumeName") == target.Volume
        )
        {
            await objects.AnnotateAsync(claim, new() { ["dr-restore/moved-from"] = target.Node }, cancellationToken);
            await objects.AwaitAsync(claim, found => found.TextAt("status", "phase") != "Lost", cancellationToken);
        }

        return null;
    }

    private static JsonObject Moved(JsonObject volume, string node, string hostname)
    {
        var match = new
        {
            Key = ClusterVolume.HostnameLabel,
            Operator = "In",
            Values = new[] { hostname },
        };
        var affinity = new
        {
            Required = new { NodeSelectorTerms = new[] { new { MatchExpressions = new[] { match } } } },
        };
        volume["spec"]!["nodeAffinity"] = JsonSerializer.SerializeToNode(affinity, DrJson.Line);
        // Rancher's local-path provisioner deletes the data on the node that this annotation names.
        const string SelectedNode = "local.path.provisioner/selected-node";
        if (volume.Annotation(SelectedNode) is not null)
        {
            volume["metadata"]!["annotations"]![SelectedNode] = node;
        }

        return volume;
    }

    private Task<JsonObject?> FindNodeAsync(string node, CancellationToken cancellationToken) =>
        api.FindAsync(new ObjectName(ApiTypes.Nodes, null, node), cancellationToken);
}
