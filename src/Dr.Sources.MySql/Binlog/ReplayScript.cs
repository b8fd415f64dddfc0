using Dr.Errors;
using Dr.Segments;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Turns records into statements for a server: rows into <c>BINLOG</c> statements, as the stock tools do.</summary>
/// <param name="targets">The name of each captured schema on the server.</param>
/// <param name="captured">The source's global variables, as the point has them.</param>
/// <param name="packetLimit">The server's <c>max_allowed_packet</c>.</param>
internal sealed class ReplayScript(
    IReadOnlyDictionary<string, string> targets,
    IReadOnlyDictionary<string, string> captured,
    ServerFlavour server,
    long packetLimit
)
{
    /// <summary>An upper bound for the bytes of a packet that are not its statement.</summary>
    public const int PacketOverhead = 16;

    private BinlogEvent? _format;

    public long PacketLimit => packetLimit;

    /// <summary>Statements that must run outside a transaction; none if the format is the current one.</summary>
    public IReadOnlyList<string> OfFormat(ChangeRecord record)
    {
        var before = _format;
        var next = Events(record).Single();
        _format = next;
        // After a format description, MySQL expects the GTIDs of the source.
        return before is not null && before.Body.SequenceEqual(next.Body) && before.HasChecksum == next.HasChecksum ? []
            : server.IsMariaDb ? [Binlog([next])]
            : [Binlog([next]), "SET SESSION gtid_next = 'AUTOMATIC'"];
    }

    /// <summary>The statements for rows or a savepoint. They exceed the packet limit only if they cannot be split further.</summary>
    public IReadOnlyList<string> OfChange(ChangeRecord record)
    {
        var events = Events(record);
        if (record.Kind == BinlogRecords.Savepoint)
        {
            return [QueryEvent.Of(events.Single()).Text];
        }

        var maps = events
            .Where(map => !map.IsRows)
            .Select(map => map.InSchema(TargetOf(map.Table.Schema) ?? throw Foreign()))
            .ToList();
        var changes = events.FindAll(rows => rows.IsRows);
        var whole = Binlog([.. maps, .. changes]);
        return Fits(whole) ? [whole] : [.. changes.SelectMany(rows => Fragments([.. maps, rows.EndingStatement()]))];
    }

    public ReplayedDefinition OfDefinition(ChangeRecord record)
    {
        var query = QueryEvent.Of(Events(record).Single());
        var statement = new LoggedStatement(query);
        var settings = query.Session.SettingsFor(server).ToList();
        // The log does not have it.
        if (captured.TryGetValue("default_storage_engine", out var engine))
        {
            settings.Add($"default_storage_engine = {Sql.Text(engine)}");
        }

        // A default schema that is not protected may not exist here. A statement that depends on it is a gap.
        return new ReplayedDefinition(
            statement,
            $"USE {Sql.Name(TargetOf(query.Schema) ?? targets.Values.First())}",
            $"SET SESSION {string.Join(", ", settings)}",
            statement.Renamed(TargetOf),
            "SET NAMES utf8mb4, SESSION timestamp = DEFAULT, sql_mode = '', time_zone = '+00:00' /*M!100201 , check_constraint_checks = 0 */"
        );
    }

    private bool Fits(string statement) => statement.Length + PacketOverhead <= packetLimit;

    // MariaDB joins exactly two variables, and the result may exceed the limit. MySQL has no such form.
    private string[] Fragments(List<BinlogEvent> events)
    {
        var whole = Binlog(events);
        if (Fits(whole) || !server.IsMariaDb || server.Version < new Version(10, 3, 13))
        {
            return [whole];
        }

        var text = Base64(events);
        return
        [
            $"SET @binlog_fragment_0 = '{text.AsSpan(0, text.Length / 2)}'",
            $"SET @binlog_fragment_1 = '{text.AsSpan(text.Length / 2)}'",
            "BINLOG @binlog_fragment_0, @binlog_fragment_1",
        ];
    }

    private static string Binlog(IEnumerable<BinlogEvent> events) => $"BINLOG '{Base64(events)}'";

    private static string Base64(IEnumerable<BinlogEvent> events) =>
        $"\n{string.Join('\n', events.Select(logged => Convert.ToBase64String(logged.Bytes)))}\n";

    private static IntegrityException Foreign() =>
        new(
            "a segment has rows of a schema that the point does not hold",
            "restore the point without --at, and report this"
        );

    // A server that ignores the case of names logs them as they were typed.
    private string? TargetOf(string schema) =>
        targets.GetValueOrDefault(schema)
        ?? targets.FirstOrDefault(target => target.Key.Equals(schema, StringComparison.OrdinalIgnoreCase)).Value;

    private List<BinlogEvent> Events(ChangeRecord record)
    {
        using var bytes = new MemoryStream(record.Body.ToArray());
        return [.. BinlogEvent.ReadAll(bytes, _format?.HasChecksum ?? false)];
    }
}
