using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Binlog;

/// <summary>The status variables of a query event: the settings of the session that ran the statement. Pure.</summary>
internal sealed class LoggedSession
{
    private const ulong AnsiQuotes = 1 << 2;
    private const ulong NoBackslashEscapes = 1 << 20;

    // POSTGRESQL to MYSQL40, and NO_AUTO_CREATE_USER. MySQL 8 rejects them.
    private const ulong RemovedModes = 0x1003_FF00;

    // Bits of Code.Flags.
    private const int NoCheckConstraints = 15;
    private const int ExplicitDefaults = 24;
    private const int NoForeignKeyChecks = 26;
    private const int IfExists = 28;

    // Masks for Code.AlterPhase.
    private const byte StartAlter = 2;
    private const byte CommitAlter = 4;
    private const byte RollbackAlter = 8;

    private const int MaxListedSchemas = 16;
    private const ulong Utf8Mb4GeneralCi = 45;

    private readonly Dictionary<Code, byte[]> _values = [];
    private readonly DateTimeOffset _time;

    public LoggedSession(DateTimeOffset time, ReadOnlySpan<byte> variables)
    {
        _time = time;
        // Variables have no length field, so an unknown one ends the list, as it does for the servers.
        while (
            variables is [var code, _, ..] && SizeOf((Code)code, variables[1..]) is { } size && size < variables.Length
        )
        {
            _values[(Code)code] = variables.Slice(1, size).ToArray();
            variables = variables[(1 + size)..];
        }
    }

    // The servers' Q_* codes. Those from 12 to 20 are MySQL's, and those from 128 MariaDB's.
    private enum Code
    {
        Flags = 0,
        SqlMode = 1,
        AutoIncrement = 3,
        CharacterSets = 4,
        TimeZone = 5,
        Catalog = 6,
        TimeNames = 7,
        SchemaCollation = 8,
        UpdatedTables = 9,
        RelayedSize = 10,
        Invoker = 11,
        UpdatedSchemas = 12,
        MySqlMicroseconds = 13,
        ExplicitDefaults = 16,
        MySqlXid = 17,
        Utf8Mb4Collation = 18,
        RequirePrimaryKey = 19,
        TableEncryption = 20,
        MariaDbMicroseconds = 128,
        MariaDbXid = 129,
        AlterPhase = 130,
        DefaultCollations = 131,
    }

    public SqlQuoting Quoting => new((SqlMode & NoBackslashEscapes) == 0, (SqlMode & AnsiQuotes) != 0);

    /// <summary>Null if the statement did not use it.</summary>
    public string? TimeZone =>
        _values.TryGetValue(Code.TimeZone, out var name) ? Encoding.UTF8.GetString(name.AsSpan(1)) : null;

    /// <summary>With <c>binlog_alter_two_phase</c>, MariaDB also logs an ALTER when it starts and when it is rolled back.</summary>
    public bool IsUncommittedAlter => ((Number(Code.AlterPhase, 0, 1) ?? 0) & (StartAlter | RollbackAlter)) != 0;

    private ulong SqlMode => Number(Code.SqlMode) ?? 0;

    /// <summary>Assignments for <c>SET SESSION</c>. The log omits defaults; they are assigned too, so that no earlier value remains.</summary>
    public IEnumerable<string> SettingsFor(ServerFlavour target)
    {
        var microseconds = Number(Code.MariaDbMicroseconds) ?? Number(Code.MySqlMicroseconds) ?? 0;
        (string Name, object? Value)[] settings =
        [
            ("timestamp", $"{_time.ToUnixTimeSeconds()}.{microseconds:D6}"),
            ("foreign_key_checks", 1 - Flag(NoForeignKeyChecks)),
            ("sql_mode", target is { IsMariaDb: false, Version.Major: >= 8 } ? SqlMode & ~RemovedModes : SqlMode),
            ("auto_increment_increment", Number(Code.AutoIncrement, 0, 2) ?? 1),
            ("auto_increment_offset", Number(Code.AutoIncrement, 2, 2) ?? 1),
            ("character_set_client", Number(Code.CharacterSets, 0, 2) is { } id ? CharacterSetOf(id, target) : null),
            ("collation_connection", Number(Code.CharacterSets, 2, 2)),
            ("collation_server", Number(Code.CharacterSets, 4, 2)),
            ("time_zone", Sql.Text(TimeZone ?? "+00:00")),
            ("lc_time_names", Number(Code.TimeNames) ?? 0),
            .. target.IsMariaDb ? MariaDbSettings(target) : MySqlSettings(target),
        ];
        return settings
            .Where(setting => setting.Value is not null)
            .Select(setting => $"{setting.Name} = {setting.Value}");
    }

    private static int? SizeOf(Code code, ReadOnlySpan<byte> value) =>
        code switch
        {
            Code.ExplicitDefaults or Code.RequirePrimaryKey or Code.TableEncryption => 1,
            Code.TimeNames or Code.SchemaCollation or Code.Utf8Mb4Collation => 2,
            Code.MySqlMicroseconds or Code.MariaDbMicroseconds => 3,
            Code.Flags or Code.AutoIncrement or Code.RelayedSize => 4,
            Code.CharacterSets => 6,
            Code.SqlMode or Code.UpdatedTables or Code.MySqlXid or Code.MariaDbXid => 8,
            Code.TimeZone or Code.Catalog => 1 + value[0],
            Code.Invoker => 2 + value[0] + value[1 + value[0]],
            Code.UpdatedSchemas => SizeOfSchemaList(value),
            Code.AlterPhase => (value[0] & (CommitAlter | RollbackAlter)) == 0 ? 1 : 9,
            Code.DefaultCollations => 1 + (4 * value[0]),
            _ => null,
        };

    private static int SizeOfSchemaList(ReadOnlySpan<byte> value)
    {
        var size = 1;
        for (var left = value[0] > MaxListedSchemas ? 0 : value[0]; left > 0; left--)
        {
            size += value[size..].IndexOf((byte)0) + 1;
        }

        return size;
    }

    // The log has the ID of a collation. Newer MariaDB releases do not accept every such ID as a character set.
    private static string CharacterSetOf(ulong id, ServerFlavour target)
    {
        var table = target.Version >= new Version(10, 10) ? "collation_character_set_applicability" : "collations";
        return target.IsMariaDb
            ? $"(SELECT MIN(character_set_name) FROM information_schema.{table} WHERE id = {id})"
            : $"{id}";
    }

    // Older releases have only a global variable, which is off by default.
    private static bool HasSessionExplicitDefaults(Version version) =>
        version >= new Version(10, 9, 2)
        || (version.Major, version.Minor, version.Build)
            is
                (10, 5, >= 17)
                or
                (10, 6, >= 9)
                or
                (10, 7, >= 5)
                or
                (10, 8, >= 4);

    private (string, object?)[] MariaDbSettings(ServerFlavour target) =>
        [
            ("check_constraint_checks", target.Version >= new Version(10, 2) ? 1 - Flag(NoCheckConstraints) : null),
            ("sql_if_exists", target.Version >= new Version(10, 5, 2) ? Flag(IfExists) : null),
            (
                "explicit_defaults_for_timestamp",
                HasSessionExplicitDefaults(target.Version) ? Flag(ExplicitDefaults) : null
            ),
            ("character_set_collations", target.HasNewerCollations ? DefaultCollations() : null),
            // Not logged, but the only other value makes the statement fail.
            ("system_versioning_alter_history", target.Version >= new Version(10, 3, 4) ? "'KEEP'" : null),
        ];

    private (string, object?)[] MySqlSettings(ServerFlavour target) =>
        [
            // Logged whenever the statement depends on it.
            ("explicit_defaults_for_timestamp", Number(Code.ExplicitDefaults)),
            (
                "default_collation_for_utf8mb4",
                target.HasNewerCollations ? Number(Code.Utf8Mb4Collation) ?? Utf8Mb4GeneralCi : null
            ),
        ];

    // The log has a count and pairs of IDs, for a character set and its collation. The variable takes names.
    private string DefaultCollations()
    {
        var count = (int)(Number(Code.DefaultCollations, 0, 1) ?? 0);
        var ids = Enumerable.Range(0, count).Select(pair => Number(Code.DefaultCollations, 3 + (4 * pair), 2));
        return count == 0
            ? "''"
            : "(SELECT GROUP_CONCAT(character_set_name, '=', full_collation_name) "
                + $"FROM information_schema.collation_character_set_applicability WHERE id IN ({string.Join(',', ids)}))";
    }

    private ulong Flag(int bit) => ((Number(Code.Flags) ?? 0) >> bit) & 1;

    /// <summary>A little-endian number in a variable; null if the event lacks the variable.</summary>
    private ulong? Number(Code code, int at = 0, int size = 8) =>
        _values
            .GetValueOrDefault(code)
            ?.Skip(at)
            .Take(size)
            .Reverse()
            .Aggregate(0UL, (number, next) => (number << 8) | next);
}
