using Dr.Application.Configuration;
using Dr.Capture;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Json;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Proofs;
using Dr.Randomness;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Bench.Service;

/// <summary>A captured point used as a template. Each copy has its own name, time, contents, manifest and proofs, sealed and signed.</summary>
/// <remarks>Files are written directly, because the file store would fsync each of about 100,000 files.</remarks>
internal sealed class PointModel : IDisposable
{
    private readonly SystemRandomSource _random = new();
    private readonly string _store;
    private readonly Manifest _manifest;
    private readonly Contents _contents;
    private readonly Dictionary<string, byte[]> _artifacts;
    private readonly IReadOnlyList<Recipient> _recipients;
    private readonly SigningKey _signingKey;

    private PointModel(
        DrConfiguration configuration,
        string store,
        Manifest manifest,
        Contents contents,
        Dictionary<string, byte[]> artifacts
    )
    {
        _store = store;
        (_manifest, _contents, _artifacts) = (manifest, contents, artifacts);
        _recipients = ConfiguredKeys.ReadRecipients(configuration.Clusters[0]);
        _signingKey = new ConfiguredKeys(configuration, _ => null).ReadSigningKey();
    }

    /// <summary>Reads the newest point of the first cluster. The point can be deleted afterwards.</summary>
    /// <param name="store">The directory store that gets the copies.</param>
    public static async Task<PointModel> ReadAsync(
        DrConfiguration configuration,
        string store,
        CancellationToken cancellationToken
    )
    {
        using var points = new ConfiguredPoints(
            configuration,
            configuration.Clusters[0],
            ProgramEnvironment.OfProcess()
        );
        var point = await points.OpenAsync(PointSelector.Latest, cancellationToken);
        var contents = await points.Opening().ReadContentsAsync(point, cancellationToken);
        var manifest = point.Manifest;
        var artifacts = new Dictionary<string, byte[]>();
        foreach (var entry in manifest.Artifacts)
        {
            var path = Path.Join(
                ((FileSystemStoreOptions)configuration.Store.Settings).Root,
                $"{points.Layout.InPoint(point.Id, entry.Key)}"
            );
            artifacts[entry.Key] = await File.ReadAllBytesAsync(path, cancellationToken);
        }

        return new PointModel(configuration, store, manifest, contents, artifacts);
    }

    /// <param name="layout">The layout of the target cluster.</param>
    /// <param name="at">The capture time of the copy.</param>
    /// <param name="checks">The checks to record as passed.</param>
    /// <param name="cancellationToken">Cancelling may leave a partial copy.</param>
    public async Task<RecoveryPointId> CopyAsync(
        StoreLayout layout,
        DateTimeOffset at,
        IEnumerable<(ProofLevel Level, DateTimeOffset At)> checks,
        CancellationToken cancellationToken
    )
    {
        var id = RecoveryPointId.New(at, null, _random);
        foreach (var (key, bytes) in _artifacts)
        {
            await WriteAsync(layout.InPoint(id, key), bytes, cancellationToken);
        }

        var contents = await SealContentsAsync(layout, id, cancellationToken);
        var manifest = DrJson.ToBytes(
            _manifest with
            {
                Id = id,
                Cluster = layout.Cluster,
                StartedAt = at,
                CompletedAt = at + (_manifest.CompletedAt - _manifest.StartedAt),
                Contents = contents,
            }
        );
        await WriteSignedAsync(layout.Manifest(id), manifest, cancellationToken);
        var digest = Digest.Of(manifest);
        foreach (var (level, time) in checks)
        {
            var proof = new Proof
            {
                Id = id,
                Cluster = layout.Cluster,
                ManifestDigest = digest,
                Level = level,
                Passed = true,
                At = time,
                By = _manifest.CreatedBy,
                Findings = [],
                Seconds = 10,
            };
            await WriteSignedAsync(layout.Proof(id, time, level.Word()), DrJson.ToBytes(proof), cancellationToken);
        }

        return id;
    }

    public void Dispose() => _signingKey.Dispose();

    // The contents are sealed again because they name their point, which prevents substitution from another point.
    private async Task<ArtifactEntry> SealContentsAsync(
        StoreLayout layout,
        RecoveryPointId id,
        CancellationToken cancellationToken
    )
    {
        var plain = DrJson.ToBytes(_contents with { Id = id, Cluster = layout.Cluster });
        using var stored = new MemoryStream();
        var digests = await Sealing
            .For(_recipients, _random)
            .SealAsync(
                (sink, stop) => sink.WriteAsync(plain, stop).AsTask(),
                (bytes, stop) => bytes.CopyToAsync(stored, stop),
                cancellationToken
            );
        await WriteAsync(layout.InPoint(id, _manifest.Contents.Key), stored.ToArray(), cancellationToken);
        return _manifest.Contents with { StoredSize = digests.StoredSize, StoredDigest = digests.StoredDigest };
    }

    private async Task WriteSignedAsync(ObjectKey key, byte[] document, CancellationToken cancellationToken)
    {
        await WriteAsync(StoreLayout.SignatureOf(key), _signingKey.Sign(document), cancellationToken);
        await WriteAsync(key, document, cancellationToken);
    }

    private Task WriteAsync(ObjectKey key, byte[] bytes, CancellationToken cancellationToken)
    {
        var path = Path.Join(_store, key.ToString());
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.WriteAllBytesAsync(path, bytes, cancellationToken);
    }
}
