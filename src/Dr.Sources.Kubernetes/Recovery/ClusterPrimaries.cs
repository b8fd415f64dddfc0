using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Names the restored primary in the status of each existing CloudNativePG Cluster. A primary that the status does not name is rewound to
/// the one that it names. This must precede the objects, because writing the Cluster ends its hibernation.
/// </summary>
internal sealed class ClusterPrimaries(ApiClient client, TypeMatch types, StagedObjects staged, RestorePlan plan)
{
    private readonly WaveTally _tally = new();

    /// <exception cref="ClusterException">The connection to the server failed.</exception>
    public async Task<WaveResult> WriteAsync(string wave, CancellationToken cancellationToken)
    {
        var primaries =
            from claim in staged.Objects
            from owner in claim.Owners
            where CloudNativePg.Adopts(owner, claim.Name)
            where IsSetBack(claim.Name) && CloudNativePg.HasDataOfPrimary(staged.Read(claim))
            let type = types.For(owner.Group, owner.Kind)
            where type is not null
            select (new ObjectName(type, claim.Name.Namespace, owner.Name), claim.Name);
        foreach (var (cluster, primary) in primaries)
        {
            try
            {
                await WriteAsync(cluster, primary, cancellationToken);
            }
            catch (ClusterException exception) when (Refusals.IsOfObject(exception))
            {
                Warn(cluster, primary, exception.Message, "allow this account to patch its status, ");
            }
        }

        return _tally.ToResult(wave);
    }

    private async Task WriteAsync(ObjectName cluster, ObjectName primary, CancellationToken cancellationToken)
    {
        var live = await client.FindAsync(cluster, cancellationToken);
        if (CloudNativePg.PrimaryOf(live) is not { Length: > 0 } named || named == primary.Name)
        {
            return;
        }

        var other = primary with { Name = named };
        if (!IsSetBack(other) && await client.FindAsync(other, cancellationToken) is not null)
        {
            var delete = $"kubectl -n {cluster.Namespace} delete pvc -l cnpg.io/instanceName={named}";
            Warn(
                cluster,
                primary,
                $"its primary {named} has newer data",
                $"select the claims of {named} too or, if the point lacks them, store them with `dr-service backup`, delete them with `{delete}`, "
            );
        }
        else if (!CloudNativePg.IsHibernated(live!))
        {
            Warn(cluster, primary, $"it names {named}, and is not hibernated");
        }
        else
        {
            var status = new JsonObject { ["currentPrimary"] = primary.Name, ["targetPrimary"] = primary.Name };
            await new ObjectWriter(client).MergeAsync(
                cluster,
                new() { ["status"] = status },
                cancellationToken,
                "status"
            );
        }
    }

    // Otherwise a volume that has survived keeps its files.
    private bool IsSetBack(ObjectName name) =>
        plan.Claims?.FirstOrDefault(claim => claim.Name == $"{name.Namespace}/{name.Name}")
            is { HasFiles: true } planned
        && (
            plan.Inventory.RequiredObjects.Existing != ExistingMode.Keep
            || planned.Binding is ClaimBinding.Provision or ClaimBinding.Replace
        );

    private void Warn(ObjectName cluster, ObjectName primary, string reason, string step = "")
    {
        var hibernate =
            $"kubectl -n {cluster.Namespace} annotate --overwrite {CloudNativePg.Clusters}/{cluster.Name} {CloudNativePg.Hibernation}=on";
        _tally.Report(
            new(
                Severity.Warning,
                Codes.Objects.KeptDiffers,
                $"{cluster}",
                $"does not get the restored {primary.Name} as its primary: {reason}",
                $"to set the database back, run `{hibernate}`, wait until its pods are gone, {step}and run this command again with --overwrite"
            )
        );
    }
}
