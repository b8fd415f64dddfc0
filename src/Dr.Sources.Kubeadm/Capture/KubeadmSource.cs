using Dr.Capture;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Runs;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Captures the configuration and the keys of a kubeadm control plane.</summary>
public sealed class KubeadmSource(
    KubeadmOptions options,
    IProgress<RunEvent> progress,
    TimeProvider clock,
    IRandomSource random
) : ISource
{
    public string Name => RestoreParts.Kubeadm;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
        new Captured(
            options,
            await progress.StepAsync(
                "kubeadm/read",
                "read a control plane",
                () => options.ReadAsync(clock, random, cancellationToken),
                reading => reading.Describe()
            )
        );

    private sealed class Captured(KubeadmOptions options, KubeadmReading reading) : ICapture
    {
        public IReadOnlyList<IArtifactCapture> Artifacts { get; } =
        [
            new DocumentCapture(KubeadmCluster.Artifact, DrJson.ToBytes(reading.Material.Cluster)),
            new DocumentCapture(
                ControlPlaneFiles.Artifact,
                BundleArchive.Write(reading.Material.Files.Files),
                options.Recipients
            ),
            .. reading.Material.Nodes.Files.Count == 0
                ? []
                : new[]
                {
                    new DocumentCapture(
                        NodeFiles.Artifact,
                        BundleArchive.Write(reading.Material.Nodes.Files),
                        options.Recipients
                    ),
                },
        ];

        public int Parallelism => 1;

        public Task<SourceReport> EndAsync(CancellationToken cancellationToken)
        {
            var (cluster, files) = reading.Material;
            var planes = cluster.Nodes.Count(node => node.IsControlPlane);
            var facts = new KubeadmFacts(
                cluster.KubernetesVersion,
                planes,
                cluster.Nodes.Count - planes,
                reading.Facts,
                files.Required
            );
            return Task.FromResult(new SourceReport(SourceFacts.ToJson(facts), reading.Findings, []));
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
