using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Restores;

namespace Dr.Distributions.Model;

/// <summary>Everything except the datastore that a rebuild needs. Held in memory only.</summary>
/// <param name="Nodes">By name: those that could be read.</param>
public sealed record DistributionMaterial(
    DistributionCluster Cluster,
    ServerKeys Keys,
    IReadOnlyDictionary<string, NodeSettings> Nodes
)
{
    /// <summary>The files of each machine, below a folder with the name of its node.</summary>
    public static readonly ArtifactName NodesArtifact = ArtifactName.Parse("distribution/nodes.tar");

    /// <exception cref="KeyException">None of the identities opens the key material.</exception>
    /// <exception cref="IntegrityException">It is damaged.</exception>
    public static async Task<DistributionMaterial> OpenAsync(
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var cluster = await DistributionCluster.OpenAsync(source, cancellationToken);
        if (
            source.Point.Manifest.Artifacts.First(entry => entry.Name == ServerKeys.Artifact) is var keys
            && !source.Reader.CanOpen(keys)
        )
        {
            throw new KeyException(
                $"the server token in {source.Point.Id} is sealed to {string.Join(", ", keys.Recipients)}, and none of the identities matches",
                "fetch the rescue kit or the recovery identity from the safe"
            );
        }

        var nodes = (await ReadAsync(NodesArtifact))
            .GroupBy(
                file => file.Path.Split('/')[1],
                file => file with { Path = file.Path[file.Path.IndexOf('/', 1)..] }
            )
            .ToDictionary(node => node.Key, node => new NodeSettings(cluster.Distribution, [.. node]));
        return new(cluster, new ServerKeys(await ReadAsync(ServerKeys.Artifact)), nodes);

        async Task<IReadOnlyList<BundleFile>> ReadAsync(ArtifactName name)
        {
            using var tar = new MemoryStream();
            await source.CopyAsync(name, tar, cancellationToken);
            tar.Position = 0;
            return BundleArchive.Read(tar);
        }
    }

    public IReadOnlyList<BundleFile> NodeFiles() =>
        [.. Nodes.SelectMany(node => node.Value.Files.Select(file => file with { Path = $"/{node.Key}{file.Path}" }))];
}
