using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds the claims that a selected workload had, and that are neither selected nor in the target. Only a restore from the export has such.</summary>
internal static class ClaimsLeftOut
{
    public static async Task<List<RestoreItem>> FindMissingAsync(
        ApiClient client,
        ObjectsInventory inventory,
        SelectedObjects selected,
        CancellationToken cancellationToken
    )
    {
        var rows = new List<RestoreItem>();
        foreach (var claim in inventory.NamespaceMapping is null ? selected.ClaimsLeftOut : [])
        {
            if (await IsMissingAsync(client, claim, cancellationToken))
            {
                var reason =
                    $"it is gone and is not selected, so its workload gets an empty volume, or none; add pvc/{claim.Namespace}/{claim.Name} to the command";
                rows.Add(new RestoreItem(RestoreParts.Objects, $"{claim}").AtBest(ItemState.NotRestored, reason));
            }
        }

        return rows;
    }

    private static async Task<bool> IsMissingAsync(
        ApiClient client,
        ObjectName claim,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.FindAsync(claim, cancellationToken) is null;
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            // An account that may only write workloads can still restore them.
            return false;
        }
    }
}
