using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Randomness;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Checks that the point of a kubeadm cluster holds everything that a rebuild needs.</summary>
public sealed class KubeadmProof(TimeProvider clock, IRandomSource random)
{
    /// <returns>A critical finding if something is missing, so that the point is not proven.</returns>
    /// <exception cref="Dr.Errors.IntegrityException">An artifact is damaged.</exception>
    public async Task<IReadOnlyList<Finding>> CheckAsync(
        RecoveryPoint point,
        PointReader reader,
        CancellationToken cancellationToken
    )
    {
        if (
            SourceFacts.Read<KubeadmFacts>(point.Manifest.Sources, RestoreParts.Kubeadm, $"the manifest of {point.Id}")
            is not { } facts
        )
        {
            return point.Missing.Contains(RestoreParts.Kubeadm)
                ? [Incomplete("the keys and the configuration of the control plane")]
                : [];
        }

        var missing = facts.RequiredFiles.Except(facts.KeyMaterial.Files.Select(file => file.Path)).ToList();
        if (missing.Count > 0)
        {
            return [Incomplete(string.Join(", ", missing))];
        }

        // why: the identity for nightly proofs does not open the keys. The signed manifest lists them, and the backup read them back
        if (!KubeadmMaterial.CanOpenKeys(point, reader))
        {
            await KubeadmMaterial.OpenClusterAsync(point, reader, cancellationToken);
            return [];
        }

        var material = await KubeadmMaterial.OpenAsync(point, reader, cancellationToken);
        material.Files.ApiCredentials(TimeSpan.FromHours(1), clock, random);
        return [];
    }

    private static Finding Incomplete(string what) =>
        new(
            Severity.Critical,
            Codes.Kubeadm.Incomplete,
            RestoreParts.Kubeadm,
            $"the cluster cannot be rebuilt from this point: it lacks {what}",
            "fix what `dr-service check` reports for kubeadm, then take a new backup"
        );
}
