using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dr.Json;

/// <summary>The one way in which Dr writes JSON: camel case, indented, enums as words, text not escaped beyond need.</summary>
public static class DrJson
{
    /// <summary>Documents may embed cluster objects, whose schemas nest deeply.</summary>
    public const int MaxDepth = 500;

    public static JsonSerializerOptions Options { get; } = Create(indented: true);

    /// <summary>The same on one line, for journals and piped progress.</summary>
    public static JsonSerializerOptions Line { get; } = Create(indented: false);

    public static byte[] ToBytes<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public static bool AreEqual<T>(T left, T right) => ToBytes(left).SequenceEqual(ToBytes(right));

    private static JsonSerializerOptions Create(bool indented) =>
        new(JsonSerializerDefaults.Web)
        {
            WriteIndented = indented,
            MaxDepth = MaxDepth,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            RespectRequiredConstructorParameters = true,
            RespectNullableAnnotations = true,
            NumberHandling = JsonNumberHandling.Strict,
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { TakeMissingForNull } },
            Converters =
            {
                new JsonStringEnumConverter(JsonNamingPolicy.CamelCase),
                new Converter<RecoveryPointId>(RecoveryPointId.TryParse),
                new Converter<ClusterName>(ClusterName.TryParse),
                new Converter<ArtifactName>(ArtifactName.TryParse),
                new Converter<ObjectKey>(ObjectKey.TryParse),
                new Converter<Digest>(Digest.TryParse),
            },
        };

    // Null values are omitted on writing, so they may be missing on reading.
    private static void TakeMissingForNull(JsonTypeInfo type)
    {
        foreach (
            var property in type.Properties.Where(property => property.AssociatedParameter is { IsNullable: true })
        )
        {
            property.IsRequired = false;
        }
    }

    private sealed class Converter<T>(TextConverter<T>.TryParse tryParse) : TextConverter<T>(tryParse)
        where T : struct;
}
