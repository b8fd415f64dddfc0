using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Finds what a rebuild of this cluster leaves to the operator. Pure.</summary>
public static class RebuildLimits
{
    public static IEnumerable<Finding> Of(KubeadmMaterial material)
    {
        var (cluster, files) = material;
        if (
            cluster is { DataDirectory: null, HasEtcdAuthorityKey: false }
            && files.NamedBy("etcd-cafile") is { } authority
        )
        {
            yield return Limit(
                "etcd",
                $"the key for {authority} was not found, so Dr cannot issue certificates for new etcd machines",
                "let Dr log in to the etcd machine that has the key, or put certificates on the new machines before a restore"
            );
        }

        if (
            files.NamedBy("encryption-provider-config") is { } encryption
            && KeyReading.Text(files.File(encryption)).Contains("kms:", StringComparison.Ordinal)
        )
        {
            yield return Limit(
                "secrets",
                "a KMS encrypts the Secrets, and its key is not in the point",
                "make sure that the key survives this site, and declare it under `keys.escrow`"
            );
        }

        if (files.NamedBy("tls-cert-file") is { } certificate && !files.IsDerived(certificate))
        {
            yield return Limit(
                StaticPod.ApiServer,
                $"kubeadm does not issue {certificate}, so it lacks the addresses of new control planes",
                "before a restore to other addresses, put a certificate for them at that path"
            );
        }

        foreach (var pod in files.Components.Select(files.Component).Where(pod => pod.HasSidecars))
        {
            yield return Limit(
                pod.Name,
                $"{pod.Path} has additional containers, which a rebuild does not restore",
                "add them again after a restore"
            );
        }
    }

    private static Finding Limit(string subject, string message, string hint) =>
        new(Severity.Notice, Codes.Kubeadm.ManualStep, subject, message, hint);
}
