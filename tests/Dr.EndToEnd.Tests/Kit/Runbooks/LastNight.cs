using Dr.Catalogs;
using Dr.Infrastructure.FileSystem;
using Dr.Proofs;
using Dr.Randomness;
using Dr.Signing;
using Dr.Stores;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>
/// Simulates the night before a disaster, which leaves the newest point proven. The proof is only signed here, because a real one takes
/// minutes; other tests cover real proofs. If the point is already proven, nothing is written, so the store may be mounted read-only.
/// </summary>
internal static class LastNight
{
    public static async Task ProveAsync(Stage stage, CancellationToken cancellationToken)
    {
        var options = new FileSystemStoreOptions { Root = stage.Store };
        var store = new FileSystemObjectStore(options, TimeProvider.System, new SystemRandomSource());
        var layout = new StoreLayout("", ClusterName.Parse(Stage.Cluster));
        var file = stage.File("keys/signing.key");
        using var key = SigningKey.ParsePem(await File.ReadAllTextAsync(file, cancellationToken), file);
        var listing = await new Catalog(store, layout, [key.Public]).ListAsync(cancellationToken);
        var newest = listing.Points[0];
        if (newest.State == PointState.Proven)
        {
            return;
        }

        var point = newest.Point;
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = layout.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = true,
            At = TimeProvider.System.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = [],
        };
        await new ProofLog(layout, [key.Public]).AppendAsync(store, proof, key, cancellationToken);
    }
}
