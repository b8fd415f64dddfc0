using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Removes modes that the target does not support from <c>SET … sql_mode = '…'</c>, and records them.</summary>
internal sealed partial class SqlModes(ServerFlavour flavour)
{
    // Since MySQL 8.0.11, only CREATE USER creates accounts, so this mode has no effect. On other servers it does not affect code.
    private const string WithoutMeaning = "NO_AUTO_CREATE_USER";

    private static readonly string[] s_goneFromMySql =
    [
        WithoutMeaning,
        "DB2",
        "MAXDB",
        "MSSQL",
        "MYSQL323",
        "MYSQL40",
        "NO_FIELD_OPTIONS",
        "NO_KEY_OPTIONS",
        "NO_TABLE_OPTIONS",
        "ORACLE",
        "POSTGRESQL",
    ];
    private static readonly string[] s_onlyMariaDb =
    [
        "EMPTY_STRING_IS_NULL",
        "IGNORE_BAD_TABLE_OPTIONS",
        "SIMULTANEOUS_ASSIGNMENT",
        "TIME_ROUND_FRACTIONAL",
    ];
    private static readonly string[] s_newInMySql = ["TIME_TRUNCATE_FRACTIONAL"];

    private readonly HashSet<string> _unknown = new(StringComparer.OrdinalIgnoreCase);

    public IReadOnlySet<string> Unknown => _unknown;

    /// <summary>The statement with only the supported modes.</summary>
    public string Known(string statement)
    {
        if (Setting().Match(statement) is not { Success: true } setting)
        {
            return statement;
        }

        var modes = setting.Groups["modes"];
        var words = modes.Value.Split(',').ToList();
        var foreign = words.Where(IsForeign).ToList();
        _unknown.UnionWith(foreign);
        return foreign.Count == 0
            ? statement
            : $"{statement[..modes.Index]}{string.Join(',', words.Except(foreign))}{statement[(modes.Index + modes.Length)..]}";
    }

    /// <summary>Findings for the removed modes that affect behaviour.</summary>
    public static IReadOnlyList<Finding> Findings(IEnumerable<string> unknown, string subject) =>
        [
            .. unknown
                .Where(mode => mode != WithoutMeaning)
                .Select(mode => new Finding(
                    Severity.Warning,
                    Codes.Mysql.ModeUnknown,
                    subject,
                    $"some objects were created under the SQL mode {mode}, which this server does not support: they may behave differently",
                    "restore onto a server of the captured flavour and version, or test those objects"
                )),
        ];

    private bool IsForeign(string mode)
    {
        string[] foreign =
            flavour.IsMariaDb ? s_newInMySql
            : flavour.Version.Major >= 8 ? [.. s_goneFromMySql, .. s_onlyMariaDb]
            : [.. s_newInMySql, .. s_onlyMariaDb];
        return foreign.Contains(mode, StringComparer.OrdinalIgnoreCase);
    }

    [GeneratedRegex(
        @"^(/\*M?!\d+ *)?SET\s+(SESSION\s+)?sql_mode\s*=\s*'(?<modes>[^']*)'",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Setting();
}
