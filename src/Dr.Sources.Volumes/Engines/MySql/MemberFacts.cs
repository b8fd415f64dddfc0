using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>The keys of <see cref="Format.DatabaseMember.Facts"/>. A flag is present or absent.</summary>
internal static class MemberFacts
{
    /// <summary>Identifies this copy of the server. Absent if the backup has not asked the server.</summary>
    public const string Copy = "copy";

    /// <summary>As the server reports it. MariaDB's program may have the name of MySQL's.</summary>
    public const string Engine = "engine";

    /// <summary>The <see cref="Copy"/> of its primary that was made after its own.</summary>
    public const string Source = "source";

    /// <summary>The oldest binary log of its primary that it may need.</summary>
    public const string SourceLog = "sourceLog";

    /// <summary>Why it will not follow its primary. Continues a sentence that begins with its claim.</summary>
    public const string Obstacle = "obstacle";

    /// <summary>In seconds.</summary>
    public const string Delay = "delay";

    /// <summary>The path of its binary logs without their numbers, if the snapshot has them.</summary>
    public const string Logs = "logs";

    /// <summary>The same, relative to the data directory.</summary>
    public const string RelativeLogs = "relativeLogs";

    public const string LogIndex = "logIndex";

    /// <summary>For a replica without GTIDs: the path of its relay logs without their numbers, relative to the data directory.</summary>
    public const string RelayLogs = "relayLogs";

    public const string RelayIndex = "relayIndex";

    /// <summary>Flag: it took writes.</summary>
    public const string Writable = "writable";

    /// <summary>Flag: it may connect to the same servers from another namespace.</summary>
    public const string AbsoluteAddress = "absoluteAddress";

    /// <summary>Flag.</summary>
    public const string GroupReplication = "groupReplication";

    /// <summary>The UUID of its cluster.</summary>
    public const string Galera = "galera";

    public const string GaleraView = "galeraView";

    public const string GaleraSize = "galeraSize";

    /// <summary>Flag: it was the last member of its cluster to stop.</summary>
    public const string SafeToBootstrap = "safeToBootstrap";

    public static string? Flag(bool isSet) => isSet ? "yes" : null;

    /// <summary>Leaves out those without a value.</summary>
    public static Dictionary<string, string> Of(params IEnumerable<(string Key, string? Value)> facts) =>
        facts.Where(fact => !string.IsNullOrEmpty(fact.Value)).ToDictionary(fact => fact.Key, fact => fact.Value!);

    public static string? Fact(this PlannedServer server, string key) => server.Member.Facts?.GetValueOrDefault(key);

    public static bool Has(this PlannedServer server, string key) => server.Fact(key) is not null;
}
