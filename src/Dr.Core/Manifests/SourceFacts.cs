using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Json;

namespace Dr.Manifests;

/// <summary>Reads and writes a source's records under <c>sources.NAME</c> of a manifest or of the contents.</summary>
public static class SourceFacts
{
    public static JsonObject ToJson<T>(T facts) => JsonSerializer.SerializeToNode(facts, DrJson.Options)!.AsObject();

    /// <summary>A source that keeps files in shared data names its <c>snapshots</c>, and their size as <c>bytes</c>. Otherwise null.</summary>
    public static long? FilesSize(JsonNode? facts) =>
        facts is JsonObject members
        && members["snapshots"] is JsonArray { Count: > 0 }
        && members["bytes"] is JsonValue bytes
        && bytes.TryGetValue<long>(out var size)
            ? size
            : null;

    /// <summary>Whether it is the source that has the data of applications, even if it has none at present.</summary>
    public static bool IsOfApplications(JsonNode? facts) => (facts as JsonObject)?["snapshots"] is JsonArray;

    /// <summary>A source that talks to an API server has <c>clusterUid</c>; null if it is absent.</summary>
    public static string? ClusterUid(JsonNode? facts) =>
        (facts as JsonObject)?["clusterUid"] is JsonValue value && value.TryGetValue<string>(out var uid) ? uid : null;

    /// <summary><c>captures.since</c> is when the backup of the applications was due; null if it is absent.</summary>
    public static DateTimeOffset? DueAt(JsonNode? facts) =>
        ((facts as JsonObject)?["captures"] as JsonObject)?["since"] is JsonValue value
        && value.TryGetValue<DateTimeOffset>(out var time)
            ? time
            : null;

    /// <summary>Files are captured apart from the point. <c>oldestCapture</c> is when the oldest ones were; null if it is absent.</summary>
    public static DateTimeOffset? FilesCapturedAt(JsonNode? facts) =>
        (facts as JsonObject)?["oldestCapture"] is JsonValue value && value.TryGetValue<DateTimeOffset>(out var time)
            ? time
            : null;

    /// <summary>A source lists under <c>keeps</c> the earlier points that have a better state of some of its data.</summary>
    public static IEnumerable<PointReference> KeptPoints(JsonNode? facts) =>
        from kept in ((facts as JsonObject)?["keeps"] as JsonArray ?? []).OfType<JsonObject>()
        where RecoveryPointId.TryParse($"{kept["point"]}", out _)
        select new PointReference(RecoveryPointId.Parse($"{kept["point"]}"), $"{kept["reason"]}");

    /// <summary>
    /// A source whose data is older than the point has the object <c>behind</c>. Its <c>moment</c> is the time up to which the data has
    /// every change, and is absent if that time is unknown.
    /// </summary>
    /// <returns>Never later than <paramref name="startedAt"/>. Null if unknown.</returns>
    public static DateTimeOffset? Moment(JsonNode? facts, DateTimeOffset startedAt)
    {
        if ((facts as JsonObject)?["behind"] is not JsonObject behind)
        {
            return FilesCapturedAt(facts) is { } files && files < startedAt ? files : startedAt;
        }

        return behind["moment"] is JsonValue value && value.TryGetValue<DateTimeOffset>(out var moment)
            ? (moment < startedAt ? moment : startedAt)
            : null;
    }

    /// <summary>Null if the source is absent.</summary>
    /// <exception cref="IntegrityException">It is there and cannot be read.</exception>
    public static T? Read<T>(JsonObject? sources, string name, string what)
        where T : class
    {
        try
        {
            return sources?[name]?.Deserialize<T>(DrJson.Options);
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"{what} cannot be read: sources.{name}: {exception.Message}",
                "use the release of Dr that made the point, or restore from another point",
                exception
            );
        }
    }
}
