using Dr.Capture;
using Dr.Distributions.Model;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Runs;

namespace Dr.Distributions.Capture;

/// <summary>Captures the token of an RKE2 or k3s cluster, and the files of its nodes.</summary>
internal sealed class DistributionSource(DistributionOptions options, SourceContext context) : ISource
{
    public string Name => options.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
        new Captured(
            options.Recipients,
            await context.Progress.StepAsync(
                "distribution/read",
                "read the nodes",
                () => options.ReadAsync(context, cancellationToken),
                reading => reading.Describe()
            )
        );

    private sealed class Captured(IReadOnlyList<Recipient> recipients, DistributionReading reading) : ICapture
    {
        public IReadOnlyList<IArtifactCapture> Artifacts { get; } =
        [
            new DocumentCapture(DistributionCluster.Artifact, DrJson.ToBytes(reading.Material.Cluster)),
            new DocumentCapture(ServerKeys.Artifact, BundleArchive.Write(reading.Material.Keys.Files), recipients),
            new DocumentCapture(
                DistributionMaterial.NodesArtifact,
                BundleArchive.Write(reading.Material.NodeFiles()),
                recipients
            ),
        ];

        public int Parallelism => 1;

        public Task<SourceReport> EndAsync(CancellationToken cancellationToken)
        {
            var (cluster, keys, _) = reading.Material;
            var files = keys.Files.UnionBy(new[] { reading.Encryption }.OfType<BundleFile>(), file => file.Path);
            var facts = new DistributionFacts(
                cluster.Name,
                cluster.Version,
                cluster.Datastore,
                cluster.Nodes.Count(node => node.IsControlPlane),
                cluster.Nodes.Count(node => !node.IsControlPlane),
                new BundleFacts(RestoreParts.Distribution, reading.Server.Name, [.. files.Select(KeyReading.Facts)], [])
            );
            return Task.FromResult(new SourceReport(SourceFacts.ToJson(facts), reading.Findings, []));
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

/// <summary><c>sources.distribution</c> of the manifest. It holds no secret.</summary>
internal sealed record DistributionFacts(
    string Name,
    string KubernetesVersion,
    Datastore Datastore,
    int Servers,
    int Agents,
    BundleFacts KeyMaterial
);
