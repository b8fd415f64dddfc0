using System.Globalization;

namespace Dr.Stores;

/// <summary>The only type that knows what a key looks like (docs/design/recovery-point-format.md, Key layout).</summary>
/// <param name="Prefix">Dr's part of the bucket or folder; may be empty.</param>
/// <param name="Cluster">The protected cluster.</param>
public sealed record StoreLayout(string Prefix, ClusterName Cluster)
{
    public const string SealedSuffix = ".zst.age";
    public const string ManifestName = "manifest.json";
    public const string SignatureSuffix = ".sig";
    public const string ContentsName = "contents.json";
    public const string DrillSuffix = "-drill.json";

    /// <summary>Below this name are not the changes of a source, but the segments that stop the prune of an earlier release.</summary>
    public const string GuardSource = "retention-rules";

    private const string SegmentSuffix = ".seg";
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    public string PointsPrefix => $"{Root}points/";

    public string ProofsPrefix => $"{Root}proofs/";

    public string HoldsPrefix => $"{Root}holds/";

    public string DrillsPrefix => $"{Root}drills/";

    /// <summary>Names a part of the cluster's data that has a lease of its own; null for the lease of the points.</summary>
    public string? Scope { get; init; }

    public string ScopesPrefix => $"{Root}scopes/";

    // The released bucket policies allow writers to delete below */leases/.
    public string LeasesPrefix => Scope is null ? $"{Root}leases/" : $"{ScopesPrefix}{Scope}/leases/";

    public string SegmentsPrefix => $"{Root}segments/";

    /// <summary>The logs of single databases. They are apart, so that a listing of the sources' logs does not grow with them.</summary>
    public string StreamsPrefix => $"{Root}streams/segments/";

    /// <summary>The programs that were copied from the cluster.</summary>
    public string ToolsPrefix => $"{Root}tools/";

    /// <summary>Where a source keeps what several points share.</summary>
    public string SharedPrefix(string source) => $"{Root}{source}/";

    /// <summary>The prefix of all keys of the cluster.</summary>
    public string Root => Prefix.Length == 0 ? $"{Cluster}/" : $"{Prefix.Trim('/')}/{Cluster}/";

    public ObjectKey Manifest(RecoveryPointId id) => InPoint(id, ManifestName);

    public ObjectKey InPoint(RecoveryPointId id, string relativeKey) =>
        ObjectKey.Parse($"{PointsPrefix}{id}/{relativeKey}");

    public ObjectKey Proof(RecoveryPointId id, DateTimeOffset time, string level) =>
        ObjectKey.Parse($"{ProofsPrefix}{id}/{Text(time)}-{level}.json");

    /// <param name="word"><c>held</c> or <c>released</c>.</param>
    public ObjectKey Hold(RecoveryPointId id, DateTimeOffset time, string word) =>
        ObjectKey.Parse($"{HoldsPrefix}{id}/{Text(time)}-{word}.json");

    /// <summary>An empty object that earlier releases take for a hold. They show its name.</summary>
    public ObjectKey GuardOf(RecoveryPointId id) => Hold(id, id.Time, "prune-with-a-newer-release");

    public ObjectKey Drill(DateTimeOffset time) => ObjectKey.Parse($"{DrillsPrefix}{Text(time)}{DrillSuffix}");

    /// <summary>The HTML report of a drill.</summary>
    public ObjectKey DrillPage(DateTimeOffset time) => ObjectKey.Parse($"{DrillsPrefix}{Text(time)}-drill.html");

    public ObjectKey ToolSet(DateTimeOffset time) => ObjectKey.Parse($"{ToolsPrefix}{Text(time)}-tools.json");

    public ObjectKey Tool(DateTimeOffset time, string name) => ObjectKey.Parse($"{ToolsPrefix}{Text(time)}-{name}.gz");

    public ObjectKey Lease(long number) => ObjectKey.Parse($"{LeasesPrefix}{number:D12}.json");

    /// <param name="stream">The name of a source, or that of a database's log, which has a dot.</param>
    public string SegmentsOf(string stream) => $"{(stream.Contains('.') ? StreamsPrefix : SegmentsPrefix)}{stream}/";

    public ObjectKey Segment(string stream, RecoveryPointId chain, long number) =>
        ObjectKey.Parse($"{SegmentsOf(stream)}{chain}/{number:D12}{SegmentSuffix}");

    /// <summary>The reverse of <see cref="Segment"/>; null for any other key.</summary>
    public (string Source, RecoveryPointId Chain, long Number)? SegmentOf(ObjectKey key) =>
        key.ToString().Split('/') is [.., var source, var chain, { Length: 16 } name]
        && source != GuardSource
        && key.ToString() == $"{SegmentsOf(source)}{chain}/{name}"
        && RecoveryPointId.TryParse(chain, out var id)
        && name.EndsWith(SegmentSuffix, StringComparison.Ordinal)
        && long.TryParse(name.AsSpan(0, 12), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? (source, id, number)
            : null;

    /// <summary>A temporary object with which a check tests whether the store is writable.</summary>
    public ObjectKey Probe(string name) => ObjectKey.Parse($"{Root}probes/{name}");

    /// <summary>Whether the key is a lease, a marker or a probe. Dr deletes those routinely.</summary>
    public bool IsTemporary(ObjectKey key) => $"{key}"[Root.Length..].Split('/')[0] is "leases" or "scopes" or "probes";

    /// <summary>A prefix of this layout as it is in another store.</summary>
    public string In(StoreLayout other, string prefix) => other.Root + prefix[Root.Length..];

    /// <summary>A key of this layout as it is in another store.</summary>
    public ObjectKey In(StoreLayout other, ObjectKey key) => ObjectKey.Parse(In(other, key.ToString()));

    public static ObjectKey SignatureOf(ObjectKey key) => ObjectKey.Parse(key + SignatureSuffix);

    /// <summary>The document that a signature belongs to; any other key is returned unchanged.</summary>
    public static ObjectKey DocumentOf(ObjectKey key) =>
        key.ToString() is var text && text.EndsWith($".json{SignatureSuffix}", StringComparison.Ordinal)
            ? ObjectKey.Parse(text[..^SignatureSuffix.Length])
            : key;

    /// <summary>When a proof or hold was written, according to its key. The key is not signed.</summary>
    public static DateTimeOffset? TimeOf(ObjectKey key) =>
        DateTimeOffset.TryParseExact(
            Path.GetFileName(key.ToString()).Split('-')[0],
            TimeFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
            ? time
            : null;

    /// <summary>The point that a key under <see cref="PointsPrefix"/>, <see cref="ProofsPrefix"/> or <see cref="HoldsPrefix"/> belongs to, if any.</summary>
    public static RecoveryPointId? PointOf(string prefix, ObjectKey key)
    {
        var text = key.ToString();
        var end = text.Length > prefix.Length ? text.IndexOf('/', prefix.Length) : -1;
        return end > 0 && RecoveryPointId.TryParse(text[prefix.Length..end], out var id) ? id : null;
    }

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
}
