using Dr.Sources.MySql.Dumps;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Finds an <c>ALTER TABLE</c> that may produce other rows when it runs again. The log has no rows for it. Pure.</summary>
internal static class AlterTableRules
{
    // A default may call built-in functions only. NOW() and its synonyms use the logged timestamp.
    private static readonly string[] s_unrepeatable = """
        UUID UUID_SHORT UUID_V4 UUID_V7 SYS_GUID RAND RANDOM_BYTES SYSDATE NEXTVAL LASTVAL SETVAL
        USER SESSION_USER SYSTEM_USER CONNECTION_ID DATABASE SCHEMA VERSION LAST_INSERT_ID ROW_COUNT FOUND_ROWS
        ENCRYPT AES_ENCRYPT AES_DECRYPT DES_ENCRYPT DES_DECRYPT PASSWORD LOAD_FILE
        """.Split(' ', '\n');

    /// <returns>What the statement does that cannot be repeated; null if there is nothing.</returns>
    public static string? FindUnrepeatable(List<SqlToken> tokens) =>
        tokens.TakeWhile(token => !token.Is("TABLE")).Any(token => token.Is("IGNORE"))
            ? "deletes conflicting rows (ALTER IGNORE)"
            : SqlClauses.Split(tokens).Select(OfClause).FirstOrDefault(reason => reason is not null);

    public static bool IsVariable(SqlToken token) => token.Text is ['@', ..];

    private static string? OfClause(List<SqlToken> clause) =>
        clause[^1].Is("TABLESPACE") && clause.Exists(token => token.Is("IMPORT", "DISCARD"))
            ? "replaces the table's data file"
        : Enumerable.Range(0, clause.Count).Any(at => IsAutoIncrement(clause, at))
            ? "numbers existing rows (AUTO_INCREMENT)"
        : AddsUnrepeatableDefault(clause) ? "fills a new column from a non-deterministic default"
        : null;

    // The table option is followed by its value. SERIAL is a type if it follows a column's name.
    private static bool IsAutoIncrement(List<SqlToken> clause, int at) =>
        clause[at].Is("AUTO_INCREMENT")
            ? !clause.Skip(at + 1).Take(1).Any(next => next.Is('=') || next.Kind == SqlTokenKind.Value)
            : clause[at].Is("SERIAL")
                && at > 0
                && clause[at - 1].IsName
                && !clause[at - 1]
                    .Is("TABLE", "ADD", "DROP", "MODIFY", "CHANGE", "COLUMN", "AFTER", "INDEX", "KEY", "TO");

    // A new default of an existing column changes no rows.
    private static bool AddsUnrepeatableDefault(List<SqlToken> clause)
    {
        var rest = clause.SkipWhile(token => !token.Is("ADD")).SkipWhile(token => !token.Is("DEFAULT")).ToList();
        return Enumerable
            .Range(1, Math.Max(0, rest.Count - 1))
            .Any(at =>
                IsVariable(rest[at])
                || rest[at].Is("CURRENT_USER", "CURRENT_ROLE", "SYSDATE", "NEXTVAL", "CURRVAL")
                || (rest[at].Is("FOR") && rest[at - 1].Is("VALUE"))
                || (
                    rest[at].Is('(')
                    && IsUnrepeatableFunction(rest[at - 1])
                    && !rest[at - 2].Is("REFERENCES", "KEY", "INDEX")
                )
            );
    }

    private static bool IsUnrepeatableFunction(SqlToken token) =>
        token.IsName && s_unrepeatable.Contains(token.Name, StringComparer.OrdinalIgnoreCase);
}
