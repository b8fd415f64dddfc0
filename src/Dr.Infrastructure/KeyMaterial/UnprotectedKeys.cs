using Dr.Findings;

namespace Dr.Infrastructure.KeyMaterial;

/// <summary>The finding for a Kubernetes cluster whose keys are neither captured nor in escrow. Its etcd alone is of little use.</summary>
public static class UnprotectedKeys
{
    /// <summary>Every API server writes this key at its first start, so it identifies the etcd of a Kubernetes cluster.</summary>
    public const string Trace = "/registry/namespaces/kube-system";

    public static Finding Finding { get; } =
        new(
            Severity.Warning,
            Codes.Keys.None,
            KeyFacts.SourceName,
            "the keys of this Kubernetes cluster are neither captured nor declared to be kept elsewhere: if its machines are lost, so are its certificate authorities and its service account key",
            "add them under clusters[].keys in dr.yaml: list the files under bundles, or, if they are kept elsewhere, declare that under escrow"
        );
}
