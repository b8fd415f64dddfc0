using Dr.Findings;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>Checks a server against Rancher 1.x's requirements. Each finding has the actual value, the required value and the fix. Pure.</summary>
public static class RancherRequirements
{
    private const long ConnectionsPerNode = 50;
    private const long MinConnections = 150;
    private const long MinPacket = 32L << 20;
    private const long MinLogFile = 256L << 20;
    private const long MinBufferPool = 1L << 30;
    private const long DefaultRedoLog = 100L << 20;

    /// <param name="nodes">Rancher servers that use the database.</param>
    public static IReadOnlyList<Finding> Of(ServerSurvey survey, int nodes, string endpoint) =>
        [
            .. Connections(survey, nodes, endpoint),
            .. RowFormat(survey, endpoint),
            .. AtLeast(survey, endpoint, "max_allowed_packet", MinPacket, Codes.Mysql.MaxPacket, Severity.Warning),
            .. AtLeast(survey, endpoint, LogVariable(survey), MinLogFile, Codes.Mysql.RedoLog, Severity.Notice),
            .. AtLeast(
                survey,
                endpoint,
                "innodb_buffer_pool_size",
                MinBufferPool,
                Codes.Mysql.BufferPool,
                Severity.Notice
            ),
            .. CharacterSet(survey, endpoint),
            .. FilePerTable(survey, endpoint),
            .. Version(survey, endpoint),
            .. Writers(survey, endpoint),
        ];

    /// <param name="characterSet">The schema's default character set; null if unknown.</param>
    public static IEnumerable<Finding> OfSchema(string schema, string? characterSet)
    {
        if (characterSet is { } seen && !IsUtf8(seen))
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.CharacterSet,
                Sql.Name(schema),
                $"has the default character set {seen}; Rancher needs utf8, and fails on characters that {seen} lacks",
                $"ALTER DATABASE {Sql.Name(schema)} CHARACTER SET utf8, and ALTER TABLE … CONVERT TO CHARACTER SET utf8 for existing tables"
            );
        }
    }

    private static IEnumerable<Finding> Connections(ServerSurvey survey, int nodes, string endpoint)
    {
        var wanted = Math.Max(MinConnections + 1, ConnectionsPerNode * nodes);
        if (survey.Number("max_connections") is { } seen && seen < wanted)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.MaxConnections,
                endpoint,
                $"max_connections is {seen}; Rancher needs more than {MinConnections}, and {ConnectionsPerNode} for each of its {nodes} nodes",
                $"SET GLOBAL max_connections = {wanted}, and the same in the server's configuration"
            );
        }
    }

    // Antelope supports COMPACT, Barracuda DYNAMIC. Servers without innodb_file_format use Barracuda.
    private static IEnumerable<Finding> RowFormat(ServerSurvey survey, string endpoint)
    {
        var file = survey["innodb_file_format"] ?? "Barracuda";
        var wanted = file.Equals("Antelope", StringComparison.OrdinalIgnoreCase) ? "compact" : "dynamic";
        if (survey["innodb_default_row_format"] is { } seen && !seen.Equals(wanted, StringComparison.OrdinalIgnoreCase))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.RowFormat,
                endpoint,
                $"innodb_default_row_format is {seen}; with the file format {file} Rancher needs {wanted}",
                $"SET GLOBAL innodb_default_row_format = {wanted}, and the same in the server's configuration"
            );
        }
    }

    private static IEnumerable<Finding> AtLeast(
        ServerSurvey survey,
        string endpoint,
        string variable,
        long wanted,
        string code,
        Severity severity
    )
    {
        if (survey.Number(variable) is { } seen && seen < wanted)
        {
            yield return new Finding(
                severity,
                code,
                endpoint,
                $"{variable} is {seen} ({seen >> 20} MiB); Rancher needs {wanted >> 20} MiB or more",
                $"set {variable} = {wanted >> 20}M in the server's configuration"
            );
        }
    }

    // If only the older variable is set, MySQL uses it and reports the default for the newer one.
    private static string LogVariable(ServerSurvey survey) =>
        survey.Number("innodb_redo_log_capacity") is not { } capacity
        || (capacity == DefaultRedoLog && survey.Number("innodb_log_file_size") > capacity)
            ? "innodb_log_file_size"
            : "innodb_redo_log_capacity";

    private static IEnumerable<Finding> CharacterSet(ServerSurvey survey, string endpoint)
    {
        if (survey["character_set_server"] is { } seen && !IsUtf8(seen))
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.CharacterSet,
                endpoint,
                $"character_set_server is {seen}; Rancher needs utf8, which a new schema does not get by default",
                "set character_set_server = utf8 in the server's configuration, or name it in CREATE DATABASE"
            );
        }
    }

    private static bool IsUtf8(string characterSet) => characterSet.StartsWith("utf8", StringComparison.Ordinal);

    private static IEnumerable<Finding> FilePerTable(ServerSurvey survey, string endpoint)
    {
        if (survey["innodb_file_per_table"] is { } seen && seen != "ON" && seen != "1")
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.FilePerTable,
                endpoint,
                $"innodb_file_per_table is {seen}; Rancher needs ON, so that space is reclaimed when tables shrink",
                "SET GLOBAL innodb_file_per_table = ON, and the same in the server's configuration"
            );
        }
    }

    private static IEnumerable<Finding> Version(ServerSurvey survey, string endpoint)
    {
        var flavour = survey.Flavour;
        var unsupported = flavour.IsMariaDb ? new Version(10, 3) : new Version(8, 0);
        if (flavour.Version >= unsupported)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.Version,
                endpoint,
                $"is {flavour.VersionText}; Rancher 1.6 supports MySQL before 8.0 and MariaDB before 10.3",
                "keep the version that Rancher runs on now, and restore to the same"
            );
        }
    }

    private static IEnumerable<Finding> Writers(ServerSurvey survey, string endpoint)
    {
        if (survey.Galera is { HasSeveralWriters: true })
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.GaleraWriters,
                endpoint,
                "this Galera node and others take writes at the same time; Rancher needs all writes on one node to avoid deadlocks",
                "configure the cluster's proxy to send all traffic to one node"
            );
        }
    }
}
