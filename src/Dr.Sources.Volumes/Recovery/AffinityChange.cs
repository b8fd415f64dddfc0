using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Recreates a PersistentVolume with the affinity of another node, because that field is immutable. The claim stays bound.</summary>
/// <param name="folder">Keeps the original object, from which an interrupted change continues.</param>
internal sealed class AffinityChange(ApiClient api, string folder, TimeProvider clock)
{
    // The volume controller looks at every claim each 15 seconds.
    private const int Attempts = 120;
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    /// <param name="spareReadyNode">Whether the volume stays if its old node is ready, which then has newer data.</param>
    /// <returns>Why it was not changed; null if it points at the new node.</returns>
    public async Task<string?> RunAsync(VolumeTarget target, bool spareReadyNode, CancellationToken cancellationToken)
    {
        var (name, file) = (
            new ObjectName(ClusterStorage.VolumeType, null, target.Volume),
            Path.Combine(folder, $"volume-{target.Volume}.json")
        );
        var hostname =
            (await FindNodeAsync(target.Host, cancellationToken)).Label(ClusterVolume.HostnameLabel) ?? target.Host;
        if (await api.FindAsync(name, cancellationToken) is { } current)
        {
            if (new ClusterVolume(current).NamedNode == hostname)
            {
                return null;
            }

            if (spareReadyNode && IsReady(await FindNodeAsync(target.Node, cancellationToken)))
            {
                return $"its node {target.Node} is still running";
            }

            await new LocalHost("this machine", clock).PutAsync(
                file,
                new MemoryStream(DrJson.ToBytes(current)),
                cancellationToken
            );
            await DeleteAsync(name, cancellationToken);
        }
        else if (!File.Exists(file))
        {
            return "it does not exist";
        }

        var moved = Moved(
            JsonNode.Parse(await File.ReadAllBytesAsync(file, cancellationToken))!.AsObject(),
            target.Host,
            hostname
        );
        await api.CreateAsync(
            ClusterStorage.VolumeType,
            null,
            DrJson.ToBytes(moved),
            ApiWrite.Plain,
            cancellationToken
        );
        await AwaitClaimAsync(moved, target, cancellationToken);
        return null;
    }

    private static bool IsReady(JsonObject? node) =>
        node.ListAt("status", "conditions")
            .Any(condition => condition.TextAt("type") == "Ready" && condition.TextAt("status") == "True");

    private static JsonObject Moved(JsonObject volume, string node, string hostname)
    {
        volume.Remove("status");
        volume.RemoveWithin(
            "metadata",
            "uid",
            "resourceVersion",
            "creationTimestamp",
            "managedFields",
            "deletionTimestamp",
            "deletionGracePeriodSeconds"
        );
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
        api.FindAsync(new ObjectName(ClusterStorage.NodeType, null, node), cancellationToken);

    // A provisioner deletes data only for a released volume, and this one is bound until it is gone.
    private async Task DeleteAsync(ObjectName name, CancellationToken cancellationToken)
    {
        try
        {
            await api.AnswerAsync(
                new ApiRequest($"delete {name}", HttpMethod.Delete, ApiPath.Of(name)) { MayBeMissing = true },
                cancellationToken
            );
            await api.MergeAsync(
                name,
                "{\"metadata\":{\"finalizers\":null}}"u8.ToArray(),
                ApiWrite.Plain,
                cancellationToken
            );
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.NotFound)
        {
            // why: it had no finalizer, or a controller has removed it
        }
    }

    // The claim is Lost while its volume is gone. A change to the claim makes the controller bind it again at once.
    private async Task AwaitClaimAsync(JsonObject volume, VolumeTarget target, CancellationToken cancellationToken)
    {
        if (volume.At("spec", "claimRef") is not { } reference)
        {
            return;
        }

        var claim = new ObjectName(ClusterStorage.ClaimType, reference.TextAt("namespace"), reference.TextAt("name")!);
        if ((await api.FindAsync(claim, cancellationToken)).TextAt("spec", "volumeName") != target.Volume)
        {
            return;
        }

        var patch = new
        {
            Metadata = new { Annotations = new Dictionary<string, string> { ["dr-restore/moved-from"] = target.Node } },
        };
        await api.MergeAsync(claim, DrJson.ToBytes(patch), ApiWrite.Plain, cancellationToken);
        for (
            var attempt = 0;
            attempt < Attempts && (await api.FindAsync(claim, cancellationToken)).TextAt("status", "phase") == "Lost";
            attempt++
        )
        {
            await Task.Delay(s_interval, clock, cancellationToken);
        }
    }
}
