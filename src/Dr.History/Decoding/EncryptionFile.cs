using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Modules.Restores;

namespace Dr.History.Decoding;

/// <summary>The EncryptionConfiguration with which a sandbox's API server reads values that are encrypted at rest.</summary>
/// <param name="Keys">Those of the wanted keys that it has.</param>
internal sealed record EncryptionFile(ReadOnlyMemory<byte> Content, IReadOnlyList<string> Keys)
{
    /// <summary>Whether the key material of a point has such a file at all.</summary>
    public static bool IsIn(RecoveryPoint point) =>
        KeyFacts
            .OfAllSources(point.Manifest)
            ?.Bundles.SelectMany(bundle => bundle.Files)
            .Any(file => file.Kind == KeyKind.EncryptionConfiguration) == true;

    /// <returns>The file that has most of the keys; null if none has any.</returns>
    public static async Task<EncryptionFile?> FindAsync(
        IEnumerable<RestoreSource.FromPoint> points,
        IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken
    )
    {
        EncryptionFile? best = null;
        foreach (
            var (point, entry) in from point in points
            from entry in point.Point.Manifest.Artifacts
            where entry.Name.IsKeyMaterial && point.Reader.CanOpen(entry) && (best?.Keys.Count ?? 0) < keys.Count
            select (point, entry)
        )
        {
            using var tar = new MemoryStream();
            await point.CopyAsync(entry.Name, tar, cancellationToken);
            tar.Position = 0;
            foreach (var file in BundleArchive.Read(tar).Where(IsConfiguration))
            {
                var known = keys.Where(key => KeyReading.Text(file).Contains(key, StringComparison.Ordinal)).ToList();
                best = known.Count > (best?.Keys.Count ?? 0) ? new(file.Content, known) : best;
            }
        }

        return best;
    }

    /// <summary>The error for values whose keys no file has.</summary>
    public static KeyException Lacking(IEnumerable<string> keys) =>
        new(
            $"cannot read the Secrets: they are encrypted with {string.Join(", ", keys)}, and no key material that the identities open has an EncryptionConfiguration for that",
            "run the command with --kit FILE, or add the identity for the key material under identities in dr.yaml"
        );

    private static bool IsConfiguration(BundleFile file) =>
        file.IsFile && KeyReading.Facts(file).Kind == KeyKind.EncryptionConfiguration;
}
