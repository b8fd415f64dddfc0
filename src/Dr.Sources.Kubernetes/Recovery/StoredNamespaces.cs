using System.Text.RegularExpressions;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Distinguishes the applications of a cluster from its system.</summary>
public static partial class StoredNamespaces
{
    /// <summary>Whether a namespace belongs to Kubernetes, to Rancher, to Dr, or to an add-on that a new cluster gets with its installation.</summary>
    public static bool IsOfSystem(string name) => name == ExportRole.Namespace || OfSystem().IsMatch(name);

    /// <returns>By namespace: its workloads, each as a <see cref="Workload.Name"/>.</returns>
    /// <param name="scratch">A private folder for temporary files.</param>
    public static async Task<Dictionary<string, List<string>>> ReadAsync(
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        using var tar = AnonymousFile.Create(scratch, $"namespaces-{Environment.ProcessId}");
        await source.CopyAsync(ObjectsFacts.Archive, tar.Content, cancellationToken);
        var names = new ObjectArchive(tar.Path).ReadStored(_ => true).Select(item => item.Name).ToList();
        var contents = names
            .Where(name =>
                !RestoreRules.IsEveryClusters(name) && RestoreRules.Why(name, isFinished: false, new()) is null
            )
            .ToLookup(name => name.Namespace);
        return names
            .Where(name =>
                name.Type == ApiTypes.Namespaces
                && (!RestoreRules.IsEveryClusters(name) || contents.Contains(name.Name))
            )
            .ToDictionary(
                space => space.Name,
                space =>
                    contents[space.Name]
                        .Where(name => Workload.Types.Contains(name.Type))
                        .Select(Workload.NameOf)
                        .ToList()
            );
    }

    [GeneratedRegex(
        """
            ^(cnpg|dr|flux|gatekeeper|istio|longhorn|metallb|capi|rancher-operator)-system$
            | ^(kube|cattle|fleet|cluster-fleet|calico|cilium|tigera|openshift|gke|gmp)(-|$)
            | ^(local|argocd|cert-manager|ingress-nginx|traefik|local-path-storage|nfs-provisioner|openebs|rook-ceph|system-upgrade)$
            | ^(c|c-m|p|user)-[bcdfghjklmnpqrstvwxz2456789]{5,8}$     # of Rancher, which generates names without vowels
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex OfSystem();
}
