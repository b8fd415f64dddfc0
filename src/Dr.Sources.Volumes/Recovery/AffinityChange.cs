using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Recreates a PersistentVolume with another node affinity, because that field is immutable. The claim stays bound.</summary>
/// <param name="folder">Keeps the original object, from which an interrupted change continues.</param>
internal sealed class AffinityChange(ApiClient api, string folder)
{
    /// <param name="moves">Whether it is to point at its new node.</param>
    /// <param name="waits">Whether it is to have the <see cref="ClusterVolume.WaitingLabel"/>.</param>
    /// <returns>False if it does not exist.</returns>
    public async Task<bool> RunAsync(VolumeTarget target, bool moves, bool waits, CancellationToken cancellationToken)
    {
        var name = VolumeObjects.NameOf(target.Volume);
        var objects = new VolumeObjects(api, folder);
        var hostname = moves
            ? (await FindNodeAsync(target.Host, cancellationToken)).Label(ClusterVolume.HostnameLabel) ?? target.Host
            : null;
        if (await api.FindAsync(name, cancellationToken) is { } current)
        {
            var volume = new ClusterVolume(current);
            var isInterrupted =
                current.At("metadata", "deletionTimestamp") is not null
                && await objects.ReadSavedAsync(name, cancellationToken) is not null;
            if ((!moves || volume.NamedNode == hostname) && volume.IsWaiting == waits && !isInterrupted)
            {
                return true;
            }

            await objects.SaveAsync(name, current, cancellationToken);
            await objects.DeleteAsync(name, cancellationToken);
        }

        if (await objects.ReadSavedAsync(name, cancellationToken) is not { } saved)
        {
            return false;
        }

        var hasWaited = new ClusterVolume(saved).IsWaiting && !waits;
        await objects.CreateAsync(
            name,
            WithWait(hostname is null ? saved : Moved(saved, target.Host, hostname), waits),
            cancellationToken
        );

        if (
            saved.At("spec", "claimRef") is { } owner
            && new ObjectName(ApiTypes.Claims, owner.TextAt("namespace"), owner.TextAt("name")!) is var claim
            && (await api.FindAsync(claim, cancellationToken)).TextAt("spec", "volumeName") == target.Volume
        )
        {
            await RebindAsync(objects, claim, moves ? target.Node : null, waits, cancellationToken);
            if (hasWaited && !moves && new ClusterVolume(saved).NamedNode is not null)
            {
                await ReplacePodsAsync(claim, cancellationToken);
            }
        }

        return true;
    }

    /// <summary>Whether it has not moved yet, and its old node is ready. That node has newer data than the point.</summary>
    public async Task<bool> HasSurvivedAsync(VolumeTarget target, CancellationToken cancellationToken) =>
        await FindNodeAsync(target.Node, cancellationToken) is { } node
        && ClusterStorage.IsReady(node)
        && await api.FindAsync(VolumeObjects.NameOf(target.Volume), cancellationToken) is { } volume
        && new ClusterVolume(WithWait(volume, waits: false)).Allows(node);

    // A claim is Lost while its volume is gone. A change to it makes the controller bind it again at once.
    private static async Task RebindAsync(
        VolumeObjects objects,
        ObjectName claim,
        string? movedFrom,
        bool waits,
        CancellationToken cancellationToken
    )
    {
        var annotations = new JsonObject { [ClusterVolume.WaitingLabel] = waits ? "true" : null };
        if (movedFrom is not null)
        {
            annotations["dr-restore/moved-from"] = movedFrom;
        }

        await objects.AnnotateAsync(claim, annotations, cancellationToken);
        await objects.AwaitAsync(claim, found => waits || found.TextAt("status", "phase") != "Lost", cancellationToken);
    }

    // A kubelet reads the PersistentVolume of a waiting pod again only every two minutes. A Job would count a deleted pod as failed.
    private async Task ReplacePodsAsync(ObjectName claim, CancellationToken cancellationToken)
    {
        foreach (
            var pod in (
                await api.ListPodsAsync(claim.Namespace, ("fieldSelector", "spec.nodeName!="), cancellationToken)
            ).OfType<JsonObject>()
        )
        {
            if (
                ClusterPod.Of(pod) is { ContainerIds: [] } waiting
                && waiting.Claims.Contains($"{claim.Namespace}/{claim.Name}")
                && Workload.Types.Any(type => type.Kind == Workload.OwnerOf(pod)?.Split('/')[0])
            )
            {
                await api.DeleteAsync(ObjectName.Of(ApiTypes.Pods, pod), cancellationToken, isGraceful: true);
            }
        }
    }

    private static JsonObject WithWait(JsonObject volume, bool waits)
    {
        var terms = new JsonArray();
        foreach (
            var old in volume
                .ListAt("spec", "nodeAffinity", "required", "nodeSelectorTerms")
                .DefaultIfEmpty(new JsonObject())
        )
        {
            var term = old!.DeepClone();
            var matches = (term["matchExpressions"] ??= new JsonArray()).AsArray();
            matches.RemoveAll(match => match.TextAt("key") == ClusterVolume.WaitingLabel);
            if (waits)
            {
                matches.Add(new JsonObject { ["key"] = ClusterVolume.WaitingLabel, ["operator"] = "Exists" });
            }

            if (matches.Count + term.ListAt("matchFields").Count > 0)
            {
                terms.Add(term);
            }
        }

        volume["spec"]!["nodeAffinity"] =
            terms.Count == 0
                ? null
                : new JsonObject { ["required"] = new JsonObject { ["nodeSelectorTerms"] = terms } };
        return volume;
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
