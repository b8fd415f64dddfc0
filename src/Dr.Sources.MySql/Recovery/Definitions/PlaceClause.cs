using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>
/// Removes a table's directory and tablespace clauses. Another machine lacks them, and on the same machine the old table may still
/// be there. Pure.
/// </summary>
internal static partial class PlaceClause
{
    /// <param name="statement">A CREATE TABLE; anything else is returned unchanged.</param>
    public static string LeaveOut(string statement) =>
        Places(statement).Reverse().Aggregate(statement, (text, place) => text.Remove(place.Index, place.Length));

    public static IEnumerable<Finding> Findings(string statement, string schema)
    {
        var places = Places(statement).Select(place => statement.Substring(place.Index, place.Length).Trim()).ToList();
        if (places.Count > 0)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.ClauseSkipped,
                $"{schema}.{SqlScan.Names(statement).First()}",
                $"was created in the server's default location, without {string.Join(", ", places)}",
                "make sure that there is enough free space for it; to move it, recreate it manually in the other location"
            );
        }
    }

    // Every server has innodb_system and the other built-in tablespaces, so they are kept.
    private static IEnumerable<Match> Places(string statement) =>
        statement.StartsWith("CREATE TABLE ", StringComparison.Ordinal)
            ? Place()
                .Matches(SqlMask.Of(statement))
                .Where(place =>
                    !statement.AsSpan(place.Index, place.Length).Contains("`innodb_", StringComparison.Ordinal)
                )
            : [];

    [GeneratedRegex(
        @" (DATA|INDEX) DIRECTORY ?= ?'\.*'| /\*!50100 TABLESPACE `\.*` \*/| TABLESPACE = `\.*`",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Place();
}
