using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Runs;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Objects as of a moment: exported from an API server on the replayed etcd.</summary>
internal static class ReplayedObjects
{
    /// <param name="keepsValues">Values that look like secrets are not redacted, because they go back into a cluster together with the Secrets.</param>
    /// <returns>The source itself if it has no changes of objects to replay.</returns>
    /// <exception cref="DrException">The sandbox failed.</exception>
    public static async Task<RestoreSource.FromPoint> CaptureAsync(
        RestoreSource.FromPoint source,
        bool keepsValues,
        IProgress<RunEvent> progress,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        return source.Replays.ContainsKey(RestoreParts.Objects)
            ? await source.Sandbox!.CaptureAsync(RestoreParts.Objects, SourceOf, progress, cancellationToken)
            : source;

        ObjectSource SourceOf(ServedPart served, string scratch) =>
            new(
                // A type whose conversion webhook the sandbox lacks will not start to work.
                new ClusterConnectionOptions
                {
                    Kubeconfig = served.Inventory.RequiredObjects.Kubeconfig,
                    OutageTimeout = TimeSpan.FromSeconds(5),
                    ThrottleTimeout = TimeSpan.FromSeconds(10),
                },
                new ObjectCaptureOptions
                {
                    Leaks =
                        keepsValues || ObjectsFacts.Of(source.Point.Manifest)!.LeakPolicy == LeakPolicy.Report.Word()
                            ? LeakPolicy.Report
                            : LeakPolicy.Redact,
                },
                ExportRules.BuiltIn,
                source.Point.Cluster,
                scratch,
                new Progress<RunEvent>(),
                clock
            );
    }
}
