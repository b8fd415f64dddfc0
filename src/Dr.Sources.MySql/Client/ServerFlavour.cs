namespace Dr.Sources.MySql.Client;

/// <summary>All differences between server vendors and versions.</summary>
/// <param name="VersionText">As reported by the server.</param>
public sealed record ServerFlavour(FlavourName Name, Version Version, string VersionText)
{
    public bool IsMariaDb => Name == FlavourName.MariaDb;

    /// <summary>BACKUP STAGE, which does not wait for long SELECTs, unlike a global read lock.</summary>
    public bool HasBackupStage => IsMariaDb && Version >= new Version(10, 5);

    /// <summary>LOCK INSTANCE FOR BACKUP, which blocks DDL.</summary>
    public bool HasInstanceLock => !IsMariaDb && Version.Major >= 8;

    /// <summary>Whether a snapshot from before a TRUNCATE refuses to read the table. Older servers silently show it as empty.</summary>
    public bool RefusesEmptied => Version >= (IsMariaDb ? new Version(10, 3) : new Version(8, 0));

    /// <summary>A native JSON type, whose text the server generates.</summary>
    public bool HasJsonType => !IsMariaDb && Version >= new Version(5, 7, 8);

    /// <summary>JSON_TABLE, which is needed to query the type of every value in a document.</summary>
    public bool HasJsonTable => !IsMariaDb && Version >= new Version(8, 0, 4);

    /// <summary>Indexes that are kept and not used: IGNORED for MariaDB, INVISIBLE for MySQL.</summary>
    public bool HasHiddenIndexes => Version >= (IsMariaDb ? new Version(10, 6) : new Version(8, 0));

    public bool HasHiddenColumns => Version >= (IsMariaDb ? new Version(10, 3) : new Version(8, 0, 23));

    public bool HasIndexesOfExpressions => !IsMariaDb && Version >= new Version(8, 0, 13);

    public bool HasDefaultExpressions => IsMariaDb || Version >= new Version(8, 0, 13);

    /// <summary>Whether CHECK is enforced. Older servers silently ignore it.</summary>
    public bool HasChecks => IsMariaDb || Version >= new Version(8, 0, 16);

    /// <summary>Prints geometrycollection as geomcollection, which other servers do not accept.</summary>
    public bool UsesGeomcollection => !IsMariaDb && Version.Major >= 8;

    public bool HasPartitionsOfInnoDbAlone => !IsMariaDb && Version.Major >= 8;

    /// <summary>Whether utf8mb4 and the other Unicode character sets have newer default collations.</summary>
    public bool HasNewerCollations => Version >= (IsMariaDb ? new Version(11, 2) : new Version(8, 0));

    public bool RenamesIndexes => !IsMariaDb || Version >= new Version(10, 5, 2);

    public bool HasSequences => IsMariaDb && Version >= new Version(10, 3);

    public bool HasPackages => IsMariaDb && Version >= new Version(10, 3);

    /// <summary>Whether ALL PRIVILEGES on a schema allows reading the text of all its routines.</summary>
    public bool HasRoutineRight => IsMariaDb && Version >= new Version(11, 3);

    /// <summary>SYSTEM_USER accounts, which only another SYSTEM_USER account may name as a definer.</summary>
    public bool HasSystemAccounts => !IsMariaDb && Version >= new Version(8, 0, 16);

    public bool HasGeneratedInvisibleKeys => !IsMariaDb && Version >= new Version(8, 0, 30);

    /// <summary>Whether table statistics are cached for a day by default.</summary>
    public bool HasStatisticsExpiry => !IsMariaDb && Version.Major >= 8;

    public string BinlogStatement =>
        IsMariaDb || Version < new Version(8, 2) ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS";

    public string ReplicaStatement =>
        IsMariaDb ? "SHOW ALL SLAVES STATUS"
        : Version >= new Version(8, 0, 22) ? "SHOW REPLICA STATUS"
        : "SHOW SLAVE STATUS";

    /// <summary>The variable that holds the position as GTIDs.</summary>
    public string GtidVariable => IsMariaDb ? "gtid_binlog_pos" : "gtid_executed";

    /// <summary>The source GTIDs that a replica has applied, which may not be in its own binary log.</summary>
    public string ReplicaGtidVariable => IsMariaDb ? "gtid_slave_pos" : GtidVariable;

    /// <summary>Whether Dr can take a consistent snapshot of this server.</summary>
    public bool IsSupported => Version >= (IsMariaDb ? new Version(10, 2) : new Version(5, 7));

    /// <summary>Whether it has a column type with the same meaning.</summary>
    /// <param name="type">Of a column, for example <c>varchar</c>.</param>
    /// <param name="of">The server that has the column.</param>
    public bool HasType(string type, ServerFlavour of) =>
        type switch
        {
            "inet4" => IsMariaDb && Version >= new Version(10, 10),
            "inet6" => IsMariaDb && Version >= new Version(10, 5),
            "uuid" => IsMariaDb && Version >= new Version(10, 7),
            // Both flavours have it, but they are incompatible.
            "vector" => IsMariaDb == of.IsMariaDb && Version >= (IsMariaDb ? new Version(11, 7) : new Version(9, 0)),
            _ => true,
        };

    /// <param name="version">What VERSION() gives, for example <c>10.11.11-MariaDB-0+deb12u1</c> or <c>8.4.3-3</c>.</param>
    /// <param name="comment">What @@version_comment gives.</param>
    public static ServerFlavour Parse(string version, string comment)
    {
        var isMariaDb = version.Contains("MariaDB", StringComparison.OrdinalIgnoreCase);

        // MariaDB 10 and later pretend to be 5.5.5 to replicas that cannot read two digits.
        var plain = isMariaDb && version.StartsWith("5.5.5-", StringComparison.Ordinal) ? version[6..] : version;
        var numbers = plain.Split('-')[0].Split('.').Select(part => int.TryParse(part, out var n) ? n : 0).ToList();
        return new ServerFlavour(
            isMariaDb ? FlavourName.MariaDb
                : comment.Contains("Percona", StringComparison.OrdinalIgnoreCase) ? FlavourName.Percona
                : FlavourName.MySql,
            new Version(numbers[0], numbers.ElementAtOrDefault(1), numbers.ElementAtOrDefault(2)),
            version
        );
    }

    /// <summary>Long timeouts, so that the server does not disconnect while the store is slow.</summary>
    public static IReadOnlyList<string> SessionTimeouts { get; } =
    ["net_read_timeout=3600", "net_write_timeout=3600", "wait_timeout=86400"];

    /// <summary>For how many seconds a session waits for a lock on a table.</summary>
    public const string LockWait = "lock_wait_timeout=60";

    /// <summary>The session settings for reading data or definitions, regardless of the server's defaults.</summary>
    /// <remarks>
    /// An empty SQL mode keeps zero dates, quoted names and backslashes intact. With autocommit, queries do not keep metadata locks, and
    /// writes are visible to other sessions.
    /// </remarks>
    public IReadOnlyList<string> ReadingSettings =>
        [
            "sql_mode=''",
            "time_zone='+00:00'",
            "autocommit=1",
            "sql_safe_updates=0",
            "sql_quote_show_create=1",
            "sql_select_limit=18446744073709551615",
            "sql_big_selects=1",
            .. SessionTimeouts,
            LockWait,
            "group_concat_max_len=1048576",
            IsMariaDb ? "max_statement_time=0" : "max_execution_time=0",
            .. HasStatisticsExpiry ? ["information_schema_stats_expiry=0"] : Array.Empty<string>(),
            .. HasGeneratedInvisibleKeys
                ? ["show_gipk_in_create_table_and_information_schema=1"]
                : Array.Empty<string>(),
        ];

    /// <summary>For display: <c>MariaDB 10.11.6</c>.</summary>
    public override string ToString() => $"{Spelled} {Version}";

    private string Spelled =>
        Name switch
        {
            FlavourName.MariaDb => "MariaDB",
            FlavourName.MySql => "MySQL",
            _ => Name.ToString(),
        };
}
