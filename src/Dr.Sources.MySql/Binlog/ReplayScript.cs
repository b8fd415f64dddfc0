using Dr.Errors;
using Dr.Segments;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Turns records into statements for a server: rows into <c>BINLOG</c> statements, as the stock tools do.</summary>
/// <param name="targets">The name of each captured schema on the server.</param>
internal sealed class ReplayScript(IReadOnlyDictionary<string, string> targets, bool isMariaDb)
{
    private BinlogEvent? _format;

    /// <summary>Statements that must run outside a transaction; none if the format is the current one.</summary>
    public IReadOnlyList<string> OfFormat(ChangeRecord record)
    {
        var (before, next) = (_format, Events(record).Single());
        _format = next;
        // After a format description, MySQL expects the GTIDs of the source.
        return before is not null && before.Body.SequenceEqual(next.Body) && before.HasChecksum == next.HasChecksum ? []
            : isMariaDb ? [Binlog([next])]
            : [Binlog([next]), "SET SESSION gtid_next = 'AUTOMATIC'"];
    }

    /// <summary>The statement for rows or a savepoint.</summary>
    public string OfChange(ChangeRecord record) =>
        record.Kind == BinlogRecords.Savepoint
            ? QueryEvent.Of(Events(record).Single()).Text
            : Binlog(
                Events(record)
                    .Select(one =>
                        one.Type == BinlogEventType.TableMap
                            ? one.InSchema(TargetOf(one.Table.Schema) ?? throw Foreign())
                            : one
                    )
            );

    /// <summary>DDL between the statements that set up and reset its session.</summary>
    public (IReadOnlyList<string> Statements, bool IsOfEvent) OfDefinition(ChangeRecord record)
    {
        var query = QueryEvent.Of(Events(record).Single());
        var statement = new LoggedStatement(query);
        // With a default schema that is not protected, the statement qualifies every name that it changes.
        return (
            [
                $"USE {Sql.Name(TargetOf(query.Schema) ?? targets.Values.First())}",
                $"SET SESSION {string.Join(", ", query.Settings)}",
                statement.Renamed(TargetOf),
                "SET NAMES utf8mb4",
                "SET SESSION timestamp = DEFAULT, sql_mode = ''",
            ],
            statement.IsOfEvent
        );
    }

    private static string Binlog(IEnumerable<BinlogEvent> events) =>
        $"BINLOG '\n{string.Join('\n', events.Select(one => Convert.ToBase64String(one.Bytes)))}\n'";

    private static IntegrityException Foreign() =>
        new(
            "a segment has rows of a schema that the point does not hold",
            "restore the point without --at, and report this"
        );

    // A server that ignores the case of names logs them as they were typed.
    private string? TargetOf(string schema) =>
        targets.GetValueOrDefault(schema)
        ?? targets.FirstOrDefault(one => one.Key.Equals(schema, StringComparison.OrdinalIgnoreCase)).Value;

    private List<BinlogEvent> Events(ChangeRecord record)
    {
        using var bytes = new MemoryStream(record.Body.ToArray());
        return [.. BinlogEvent.ReadAll(bytes, _format?.HasChecksum ?? false)];
    }
}
