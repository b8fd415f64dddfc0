using System.Globalization;
using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Finds table clauses that the target silently ignores, mostly in versioned comments. Pure.</summary>
internal static partial class SkippedClauses
{
    // MariaDB ignores versioned comments for MySQL 5.7 and later.
    private const int FirstOfMySqlAlone = 50_700;
    private const int LastOfMySqlAlone = 99_999;

    /// <param name="definition">CREATE TABLE or ALTER TABLE, as a server wrote it.</param>
    public static IReadOnlyList<Finding> Findings(string definition, string schema, ServerFlavour flavour)
    {
        var skipped = In(definition, flavour);
        return skipped.Count == 0
            ? []
            :
            [
                new Finding(
                    Severity.Warning,
                    Codes.Mysql.ClauseSkipped,
                    $"{schema}.{SqlScan.Names(definition).First()}",
                    $"{flavour} ignores {string.Join(", ", skipped.Distinct())} in the captured definition",
                    "check whether this affects Rancher, or restore onto a server of the captured flavour and version"
                ),
            ];
    }

    private static List<string> In(string definition, ServerFlavour flavour) =>
        [
            .. Conditional()
                .Matches(SqlMask.Of(definition))
                .Where(comment => !Reads(flavour, comment))
                .Select(comment => comment.Groups["clause"])
                .Select(clause => definition.Substring(clause.Index, clause.Length).Trim()),
            .. flavour.HasChecks ? [] : Check().Matches(SqlMask.Of(definition)).Select(check => check.Value),
        ];

    private static bool Reads(ServerFlavour flavour, Match comment)
    {
        var isForMariaDb = comment.Groups["mariadb"].Length > 0;
        var wanted = int.Parse(comment.Groups["version"].Value, CultureInfo.InvariantCulture);
        var version = (flavour.Version.Major * 10_000) + (flavour.Version.Minor * 100) + flavour.Version.Build;
        return wanted <= version
            && (
                flavour.IsMariaDb ? isForMariaDb || wanted is < FirstOfMySqlAlone or > LastOfMySqlAlone : !isForMariaDb
            );
    }

    [GeneratedRegex(@"\bCHECK(?= \()", RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex Check();

    [GeneratedRegex(
        @"/\*(?<mariadb>M?)!(?<version>\d{5,6})(?<clause>.*?)\*/",
        RegexOptions.Singleline | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Conditional();
}
