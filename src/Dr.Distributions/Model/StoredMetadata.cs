using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Distributions.Model;

/// <summary>The metadata of an object as an API server stores it: built-in types as protobuf, and custom ones as JSON.</summary>
/// <param name="IsTransient">It has an owner, or is being deleted.</param>
internal sealed record StoredMetadata(string Group, string Kind, string Uid, bool IsTransient)
{
    /// <returns>Null if the value is encrypted, or is not an object.</returns>
    public static StoredMetadata? Of(ReadOnlySpan<byte> value)
    {
        try
        {
            var read =
                value.StartsWith("k8s\0"u8) ? OfProtobuf(value[4..])
                : value.StartsWith("{"u8) ? OfJson(ServedJson.Read(value.ToArray()))
                : null;
            return read is { Uid.Length: > 0 } ? read : null;
        }
        catch (Exception exception) when (exception is BoltFormatException or JsonException or ArgumentException)
        {
            // Any client may write any bytes.
            return null;
        }
    }

    private static StoredMetadata OfJson(JsonObject content) =>
        new(
            ResourceType.GroupOf(content.TextAt("apiVersion") ?? ""),
            content.TextAt("kind") ?? "",
            content.TextAt("metadata", "uid") ?? "",
            content.ListAt("metadata", "ownerReferences").Count > 0
                || content.At("metadata", "deletionTimestamp") is not null
        );

    // The envelope has the type in field 1 and the object in field 2, whose field 1 is its ObjectMeta. There, 5 is the uid, 9 the
    // deletion, and 13 an owner.
    private static StoredMetadata OfProtobuf(ReadOnlySpan<byte> envelope)
    {
        var type = Field(envelope, 1);
        var metadata = Field(Field(envelope, 2), 1);
        var isTransient = !Field(metadata, 9).IsEmpty || !Field(metadata, 13).IsEmpty;
        return new(ResourceType.GroupOf(Text(type, 1)), Text(type, 2), Text(metadata, 5), isTransient);
    }

    private static string Text(ReadOnlySpan<byte> message, int number) =>
        Encoding.UTF8.GetString(Field(message, number));

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number) =>
        ProtobufScan.At(message, number).Bytes;
}
