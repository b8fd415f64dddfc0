using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Leaks;

/// <summary>Scans an object for values that look like secrets before it is exported.</summary>
public static class LeakScanner
{
    public const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>The redaction marker, as plain text and as written to base64-only fields.</summary>
    public static IReadOnlyList<byte[]> Marks { get; } =
    [
        Encoding.ASCII.GetBytes(LiteralValue.Redacted),
        Encoding.ASCII.GetBytes(Convert.ToBase64String(Encoding.ASCII.GetBytes(LiteralValue.Redacted))),
    ];

    // Copies of the object as kubectl and Rancher's own applier last wrote it.
    private static readonly string[] s_copies = [LastApplied, "objectset.rio.cattle.io/applied"];

    /// <summary>
    /// <see cref="LeakPolicy.Redact"/> replaces the values in the object. Under every policy, an annotation that copies the object and
    /// contains a leak is removed, because nothing needs it.
    /// </summary>
    /// <returns>None, for nearly every object.</returns>
    public static IReadOnlyList<Leak> Scan(ObjectName name, JsonObject stripped, LeakPolicy policy)
    {
        List<Leak> leaks = [.. s_copies.SelectMany(copy => ScanCopy(name, stripped, copy))];
        var scan = new ObjectScan(policy == LeakPolicy.Redact);
        scan.Object(stripped);
        var outcome = policy switch
        {
            LeakPolicy.Block => LeakOutcome.Blocks,
            LeakPolicy.Redact => LeakOutcome.Redacted,
            _ => LeakOutcome.Reported,
        };
        leaks.AddRange(scan.Found.Select(found => ToLeak(name, found, outcome)));
        return leaks;
    }

    private static IEnumerable<Leak> ScanCopy(ObjectName name, JsonObject stripped, string annotation)
    {
        if (stripped.Annotation(annotation) is not { } text)
        {
            return [];
        }

        var scan = new ObjectScan(redacts: false);
        scan.TextAt(text, "metadata", "annotations", annotation);
        if (scan.Found.Count > 0)
        {
            stripped.ObjectAt("metadata")!.RemoveWithin("annotations", annotation);
        }

        return scan.Found.Select(found => ToLeak(name, found, LeakOutcome.AnnotationDropped));
    }

    private static Leak ToLeak(ObjectName name, FoundLeak found, LeakOutcome outcome) =>
        new(name, found.Path, found.Kind, ShortDigest(found.Value), outcome);

    private static string ShortDigest(string value) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(value)))[..4];
}
