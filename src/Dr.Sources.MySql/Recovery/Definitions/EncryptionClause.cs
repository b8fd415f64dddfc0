using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Removes a table's encryption clause, because a server without the keys rejects the whole table. Pure.</summary>
internal static partial class EncryptionClause
{
    /// <param name="statement">A CREATE TABLE; one without the clause is returned unchanged.</param>
    public static string LeaveOut(string statement) =>
        Clauses(statement).Reverse().Aggregate(statement, (text, clause) => text.Remove(clause.Index, clause.Length));

    public static bool IsIn(string statement) => Clauses(statement).Any();

    public static Finding Refused(string statement, string schema, DatabaseException refusal) =>
        new(
            Severity.Warning,
            Codes.Mysql.ClauseSkipped,
            $"{schema}.{SqlScan.Names(statement).First()}",
            $"was encrypted, and is stored unencrypted on this server: {refusal.Message}",
            "give the server a keyring or a key management plugin, then ALTER TABLE … ENCRYPTION='Y' (MariaDB: ENCRYPTED=YES)"
        );

    // Search after the column list, where MariaDB writes all engine options in the same form.
    private static IEnumerable<Match> Clauses(string statement) =>
        TableText.Of(statement) is { } table
            ? Clause()
                .Matches(SqlMask.Of(statement), statement.Length - table.Tail.Length)
                .Where(match =>
                    statement.AsSpan(match.Index, match.Length).Contains("ENCRYPT", StringComparison.OrdinalIgnoreCase)
                )
            : [];

    [GeneratedRegex(
        @" /\*!\d+ ENCRYPTION='\.*' \*/| ENCRYPTION='\.*'| `\.+`=('\.*'|\w+)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Clause();
}
