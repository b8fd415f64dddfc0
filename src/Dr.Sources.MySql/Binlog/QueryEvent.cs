using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Binlog;

/// <summary>A statement in a binary log, with the session that ran it.</summary>
/// <param name="Schema">The session's default schema; empty if it had none.</param>
/// <param name="Settings">Assignments for <c>SET SESSION</c>.</param>
/// <param name="IsText">Whether the statement is valid UTF-8, so that <paramref name="Text"/> has its exact bytes.</param>
internal sealed record QueryEvent(
    string Schema,
    string Text,
    IReadOnlyList<string> Settings,
    SqlQuoting Quoting,
    bool IsText
)
{
    private const int FixedSize = 13;
    private const uint NoForeignKeyChecks = 1 << 26;
    private const ulong AnsiQuotes = 1 << 2;
    private const ulong NoBackslashEscapes = 1 << 20;

    public static QueryEvent Of(BinlogEvent query)
    {
        var body = query.Body;
        var variables = body.Slice(FixedSize, BinaryPrimitives.ReadUInt16LittleEndian(body[11..]));
        var schema = body.Slice(FixedSize + variables.Length, body[8]);
        var text = body[(FixedSize + variables.Length + schema.Length + 1)..];
        var (settings, mode) = ReadVariables(variables);
        return new QueryEvent(
            Encoding.UTF8.GetString(schema),
            Encoding.UTF8.GetString(text),
            [$"timestamp = {query.Time.ToUnixTimeSeconds()}", .. settings],
            new SqlQuoting((mode & NoBackslashEscapes) == 0, (mode & AnsiQuotes) != 0),
            Utf8.IsValid(text)
        );
    }

    // Both servers write these variables first. Later ones have no length field, so the first unknown one ends the list.
    private static (List<string> Settings, ulong Mode) ReadVariables(ReadOnlySpan<byte> variables)
    {
        var (settings, mode) = (new List<string>(), 0UL);
        while (variables is [0 or 1 or 3 or 4 or 5 or 6, .. var value])
        {
            var size = variables[0] switch
            {
                0 or 3 => 4,
                1 => 8,
                4 => 6,
                _ => 1 + value[0],
            };
            mode = variables[0] == 1 ? BinaryPrimitives.ReadUInt64LittleEndian(value) : mode;
            settings.AddRange(
                variables[0] switch
                {
                    0 =>
                    [
                        $"foreign_key_checks = {((BinaryPrimitives.ReadUInt32LittleEndian(value) & NoForeignKeyChecks) == 0 ? 1 : 0)}",
                    ],
                    1 => [$"sql_mode = {mode}"],
                    3 =>
                    [
                        $"auto_increment_increment = {Number(value, 0)}",
                        $"auto_increment_offset = {Number(value, 2)}",
                    ],
                    4 =>
                    [
                        $"character_set_client = {Number(value, 0)}",
                        $"collation_connection = {Number(value, 2)}",
                        $"collation_server = {Number(value, 4)}",
                    ],
                    5 => [$"time_zone = {Sql.Text(Encoding.UTF8.GetString(value[1..size]))}"],
                    _ => Array.Empty<string>(),
                }
            );
            variables = value[size..];
        }

        return (settings, mode);
    }

    private static ushort Number(ReadOnlySpan<byte> value, int at) =>
        BinaryPrimitives.ReadUInt16LittleEndian(value[at..]);
}
