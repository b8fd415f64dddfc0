using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Rows;

/// <summary>
/// Handles MySQL JSON documents whose text loses types: a DATE prints as a string, a DECIMAL as a DOUBLE, an UNSIGNED INTEGER as an
/// INTEGER, and bytes as base64. The server lists these values, and Dr writes expressions that recreate them.
/// </summary>
internal static class TypedDocument
{
    // Thousands of paths would be too much for one statement, and no such document has been seen.
    private const int MaxParts = 1000;

    private static readonly JsonReaderOptions s_deep = new() { MaxDepth = 128 };

    /// <summary>The expression for a document's text.</summary>
    /// <remarks>MySQL 5.7 prints the control character 0x1F unescaped, and then rejects that text as JSON.</remarks>
    public static string Text(string column, ServerFlavour flavour) =>
        flavour.HasJsonTable ? column : $@"REPLACE({column},CHAR(31 USING utf8mb4),'\\u001f')";

    /// <summary>The expression for a document's typed values: <c>[[type, text], …]</c>, or NULL if there are none.</summary>
    /// <remarks>Without JSON_TABLE, a server shows only whether the text round-trips, not what is lost, so nothing can be recreated.</remarks>
    public static string Question(string column, ServerFlavour flavour) =>
        flavour.HasJsonTable
            ? $"(SELECT JSON_ARRAYAGG(JSON_ARRAY(JSON_TYPE(dr_value),CAST(dr_value AS CHAR))) FROM JSON_TABLE(IF(JSON_DEPTH({column})=1,"
                + $"JSON_ARRAY({column}),JSON_EXTRACT({column},'$**[*]','$**.*')),'$[*]' COLUMNS(dr_value JSON PATH '$')) dr_values "
                + "WHERE JSON_TYPE(dr_value) NOT IN ('NULL','BOOLEAN','INTEGER','UNSIGNED INTEGER','DOUBLE','STRING','OBJECT','ARRAY') "
                + "OR JSON_TYPE(dr_value)='UNSIGNED INTEGER' AND dr_value<=9223372036854775807)"
            : $"IF({column} IS NULL OR {column}=CAST({Text(column, flavour)} AS JSON) "
                + $"AND CAST({column} AS BINARY)=CAST(CAST({Text(column, flavour)} AS JSON) AS BINARY),NULL,'[]')";

    /// <summary>The path and expression of each typed value; null if one cannot be located or recreated.</summary>
    /// <param name="mark">The server's list of typed values.</param>
    public static IReadOnlyList<TypedPart>? Of(ReadOnlySpan<byte> text, ReadOnlySpan<byte> mark)
    {
        var values = JsonSerializer.Deserialize<string[][]>(mark)!;
        var wanted = values.ToLookup(value => value[1], value => value[0], StringComparer.Ordinal);
        if (values.Length is 0 or > MaxParts || wanted.Any(same => same.Distinct().Skip(1).Any()))
        {
            return null;
        }

        var made = wanted.ToDictionary(same => same.Key, same => Expression(same.First(), same.Key));
        if (made.ContainsValue(null))
        {
            return null;
        }

        // If a text occurs more often than its typed values, some occurrences are plain values, and it is unknown which.
        var parts = Find(text, made!);
        return parts?.Count == values.Length ? parts : null;
    }

    private static List<TypedPart>? Find(ReadOnlySpan<byte> text, Dictionary<string, string> made)
    {
        var parts = new List<TypedPart>();
        var place = new DocumentPlace();
        var reader = new Utf8JsonReader(text, s_deep);
        try
        {
            while (reader.Read())
            {
                place.Enter(ref reader);
                if (
                    reader.TokenType is JsonTokenType.Number or JsonTokenType.String
                    && made.TryGetValue(Raw(ref reader), out var value)
                )
                {
                    parts.Add(new TypedPart(place.Path(), value));
                }
            }
        }
        catch (JsonException)
        {
            // The server's output is not always valid JSON (long base64 contains newlines), so nothing can be located in it.
            return null;
        }

        return parts;
    }

    private static string Raw(ref Utf8JsonReader reader)
    {
        var raw = Encoding.UTF8.GetString(reader.ValueSpan);
        return reader.TokenType == JsonTokenType.String ? $"\"{raw}\"" : raw;
    }

    private static string? Expression(string type, string text)
    {
        var plain = text.Trim('"');
        return type switch
        {
            "DECIMAL" => text.Contains('.', StringComparison.Ordinal) ? text : $"CAST({text} AS DECIMAL(65))",
            "UNSIGNED INTEGER" => $"CAST({text} AS UNSIGNED)",
            "DATE" => $"CAST('{plain}' AS DATE)",
            "TIME" => $"CAST('{plain}' AS TIME(6))",
            "DATETIME" => $"CAST('{plain}' AS DATETIME(6))",
            "BLOB" => OfBytes(plain),
            _ => null,
        };
    }

    private static string? OfBytes(string printed)
    {
        // Base64 lines have 76 characters, and each newline is printed as an escape.
        var lines = printed.Replace("\\n", "", StringComparison.Ordinal);
        return lines.Split(':') is ["base64", "type15", var base64] && Base64.IsValid(base64)
            ? $"X'{Convert.ToHexString(Convert.FromBase64String(base64))}'"
            : null;
    }
}

/// <summary>A JSON value whose type is lost in the text.</summary>
/// <param name="Path">Its MySQL JSON path.</param>
/// <param name="Value">The expression that recreates it.</param>
internal sealed record TypedPart(byte[] Path, string Value);
