using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Workloads;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Verification;

/// <summary>Lists the PersistentVolumes whose data the run did not restore.</summary>
internal static class UnrestoredVolumes
{
    public static async Task<IReadOnlyList<Finding>> ListAsync(
        IRebuiltCluster cluster,
        ApiClient api,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var plan = context.Plan;
        var restored = IRestoredVolumes.In(context);
        // why: replacing a control plane affects only the volumes on that machine
        var findings = await api.ListAsync(
            ApiTypes.Volumes,
            volume =>
                plan.Origin.Replaced is null || NodesOf(volume).Any(node => cluster.Concerns(plan, node))
                    ? Describe(volume)
                    : null,
            cancellationToken
        );
        return [.. findings.OfType<Finding>().ExceptBy(restored, finding => finding.Subject)];
    }

    private static Finding Describe(JsonObject volume)
    {
        var name = volume.TextAt("metadata", "name")!;
        var claim = volume.At("spec", "claimRef") is { } bound
            ? $" (claim {bound.TextAt("namespace")}/{bound.TextAt("name")})"
            : "";
        var path = volume.TextAt("spec", "hostPath", "path") ?? volume.TextAt("spec", "local", "path");
        return new Finding(
            Severity.Warning,
            Codes.Kubeadm.VolumeNotRestored,
            name,
            $"the data of the PersistentVolume {name}{claim} was not restored"
                + (
                    path is null
                        ? ""
                        : $": it was in {path} on {string.Join(", ", NodesOf(volume).DefaultIfEmpty("the pod's node"))}"
                ),
            path is null
                ? "check that its storage still exists, or restore it from its own backup"
                : "if that machine survived, it still has its newest files; otherwise a pod finds an empty directory or stays Pending: restore the data with `--only volumes` or from its own backup"
        );
    }

    private static IEnumerable<string> NodesOf(JsonObject volume) =>
        from term in volume.ListAt("spec", "nodeAffinity", "required", "nodeSelectorTerms")
        from match in term.ListAt("matchExpressions").Concat(term.ListAt("matchFields"))
        where match.TextAt("key") is "kubernetes.io/hostname" or "metadata.name"
        from node in match.ListAt("values")
        select $"{node}";
}
