using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>Canonical JSON: members sorted by UTF-16 code units, no whitespace, numbers as written.</summary>
/// <remarks>Equal objects have equal digests whatever the order that a server or a tool gave their members.</remarks>
public static class CanonicalJson
{
    private const int FirstBuffer = 8 << 10;

    // Each thread retains a buffer that fits most objects, not one sized for the largest.
    private const int MaxKept = 128 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? t_buffer;

    public static Digest DigestOf(JsonNode node)
    {
        var buffer = t_buffer ?? new ArrayBufferWriter<byte>(FirstBuffer);
        t_buffer = null;
        buffer.ResetWrittenCount();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            Write(node, writer);
        }

        var digest = Digest.FromHash(SHA256.HashData(buffer.WrittenSpan));
        t_buffer = buffer.Capacity <= MaxKept ? buffer : null;
        return digest;
    }

    private static void Write(JsonNode? node, Utf8JsonWriter writer)
    {
        switch (node)
        {
            case null:
                writer.WriteNullValue();
                break;
            case JsonObject members:
                Write(members, writer);
                break;
            case JsonArray items:
                writer.WriteStartArray();
                for (var i = 0; i < items.Count; i++)
                {
                    Write(items[i], writer);
                }

                writer.WriteEndArray();
                break;
            // Strings are re-encoded, because servers escape differently. Numbers keep their digits.
            case var value when value.AsText() is { } text:
                writer.WriteStringValue(text);
                break;
            case var value:
                value.WriteTo(writer);
                break;
        }
    }

    private static void Write(JsonObject members, Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        using var ordered = new MemberOrder(members);
        foreach (var (name, value) in ordered.Members)
        {
            writer.WritePropertyName(name);
            Write(value, writer);
        }

        writer.WriteEndObject();
    }
}
