using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary><c>sources.kubeadm</c> of the manifest. It holds no secret.</summary>
/// <param name="KeyMaterial">The files in <c>kubeadm/keys.tar</c>.</param>
/// <param name="RequiredFiles">The paths without which the control plane does not start.</param>
internal sealed record KubeadmFacts(
    string KubernetesVersion,
    int ControlPlanes,
    int Workers,
    BundleFacts KeyMaterial,
    IReadOnlyList<string> RequiredFiles
);
