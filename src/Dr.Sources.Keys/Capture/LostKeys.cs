using System.Text.Json;
using System.Text.RegularExpressions;
using Dr.Capture;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;

namespace Dr.Sources.Keys.Capture;

/// <summary>Reports keys that recent points have and the new one lacks: a folder can still exist after keys were deleted from it. Pure.</summary>
/// <remarks>A key that was never captured, such as a CA key that is kept elsewhere, is not reported.</remarks>
internal static partial class LostKeys
{
    /// <param name="recent">Recent points, newest first.</param>
    /// <param name="report">This capture's report. Bundles that it left out are skipped.</param>
    public static IEnumerable<Finding> Since(IReadOnlyList<RecoveryPoint> recent, SourceReport report)
    {
        var bundles = report.Facts.Deserialize<KeyFacts>(DrJson.Options)!.Bundles;
        var leftOut = report.LeftOut;
        return from key in recent.SelectMany(Held).DistinctBy(key => (key.Bundle.Name, key.File.Path))
            where !leftOut.Any(left => left.What == $"{KeyFacts.Artifact(key.Bundle.Name)}")
            // Null: the bundle itself is gone.
            let host = bundles.FirstOrDefault(bundle => bundle.Name == key.Bundle.Name)?.Host
            // Moving a file to another bundle is not a loss, and a file common to all hosts may now come from a different one.
            let files = bundles.Where(bundle => host is null || bundle.Host == host).SelectMany(other => other.Files)
            where IsLost(key.File, [.. files])
            select new Finding(
                Severity.Warning,
                Codes.Keys.Gone,
                $"{key.Bundle.Name}: {key.File.Path}",
                $"the key in {key.File.Path} on {host ?? key.Bundle.Host} is no longer captured; it was in {key.Point.Id}",
                host is null
                    ? $"if this is unintended, add the bundle {key.Bundle.Name} under clusters[].keys in dr.yaml again"
                    : $"if this is unintended, put it back: `dr-restore fetch {key.Point.Id} --cluster {key.Point.Cluster} --to DIR` has it in {KeyFacts.Artifact(key.Bundle.Name)}"
            );
    }

    // Skips unreadable facts: a manifest from another release must not fail this backup.
    private static IEnumerable<(RecoveryPoint Point, BundleFacts Bundle, KeyFileFacts File)> Held(
        RecoveryPoint point
    ) =>
        from bundle in KeyFacts.TryOf(point.Manifest)?.Bundles ?? []
        from file in bundle.Files
        where IsKey(file)
        select (point, bundle, file);

    private static bool IsLost(KeyFileFacts key, List<KeyFileFacts> now)
    {
        var keys = now.FindAll(IsKey);
        var halves = now.FindAll(file => file.PublicKey is not null && file.PublicKey == key.PublicKey);
        return !keys.Exists(file => file.Path == key.Path)
            && !halves.Exists(IsKey)
            // A rotated key has a different number or date in its name, and its certificate is gone too.
            && (halves.Count > 0 || !keys.Exists(file => Series(file.Path) == Series(key.Path)));
    }

    private static bool IsKey(KeyFileFacts file) => file.Kind is KeyKind.PrivateKey or KeyKind.EncryptionConfiguration;

    private static string Series(string path) =>
        $"{Path.GetDirectoryName(path)}/{Digits().Replace(Path.GetFileName(path), "0")}";

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
