using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Distributions.Model;

/// <summary>The metadata of an object as an API server stores it: built-in types as protobuf, and custom ones as JSON.</summary>
/// <param name="IsTransient">It has an owner, or is being deleted.</param>
/// <param name="Written">The latest time in its metadata, in seconds since 1970.</param>
internal sealed record StoredMetadata(string Group, string Kind, string Uid, bool IsTransient, long Written)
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

    /// <summary>When each field manager last wrote it, and last when it was created.</summary>
    public static IEnumerable<long> TimesOf(JsonObject content) =>
        content
            .ListAt("metadata", "managedFields")
            .Select(manager => manager.TimeAt("time"))
            .Append(content.TimeAt("metadata", "creationTimestamp"))
            .OfType<DateTimeOffset>()
            .Select(time => time.ToUnixTimeSeconds());

    private static StoredMetadata OfJson(JsonObject content) =>
        new(
            ResourceType.GroupOf(content.TextAt("apiVersion") ?? ""),
            content.TextAt("kind") ?? "",
            content.TextAt("metadata", "uid") ?? "",
            content.ListAt("metadata", "ownerReferences").Count > 0
                || content.At("metadata", "deletionTimestamp") is not null,
            TimesOf(content).DefaultIfEmpty().Max()
        );

    // The envelope has the type in field 1 and the object in field 2, whose field 1 is its ObjectMeta. There, 5 is the uid, 8 the
    // creation, 9 the deletion, 13 an owner, and 17 a field manager with its time in field 4.
    private static StoredMetadata OfProtobuf(ReadOnlySpan<byte> envelope)
    {
        var metadata = Field(Field(envelope, 2), 1);
        var (isTransient, written) = (false, 0L);
        for (var fields = new ProtobufScan(metadata); fields.MoveNext(); )
        {
            isTransient |= fields.Field is 9 or 13;
            var time = fields.Field switch
            {
                8 => fields.Bytes,
                17 => Field(fields.Bytes, 4),
                _ => [],
            };
            written = Math.Max(written, time.IsEmpty ? 0 : (long)ProtobufScan.At(time, 1).Number);
        }

        var type = Field(envelope, 1);
        return new(ResourceType.GroupOf(Text(type, 1)), Text(type, 2), Text(metadata, 5), isTransient, written);
    }

    private static string Text(ReadOnlySpan<byte> message, int number) =>
        Encoding.UTF8.GetString(Field(message, number));

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number) =>
        ProtobufScan.At(message, number).Bytes;
}
