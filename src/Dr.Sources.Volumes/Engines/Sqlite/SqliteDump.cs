using System.Text;
using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>
/// Prints one table as SQL with sqlite3. Its own <c>.dump</c> cuts a text at a NUL byte, skips damaged rows, and leaves out the counter
/// of <c>AUTOINCREMENT</c>.
/// </summary>
internal static partial class SqliteDump
{
    // The shell drops or escapes control characters. A blob has the text in the encoding of the database.
    private const string Literal = """
        CASE WHEN typeof(@) = ''text'' AND (instr(@, char(0)) OR @ GLOB ''*['' || char(1, 45, 8, 11, 45, 31, 127) || '']*'')
          THEN ''CAST(X'''''' || hex(@) || '''''' AS TEXT)''
          WHEN typeof(@) = ''real'' AND abs(@) = 9e999 THEN CASE WHEN @ > 0 THEN ''9e999'' ELSE ''-9e999'' END
          ELSE quote(@) END
        """;

    // Other tables may refer to a rowid that no column holds. Generated columns take no values.
    private const string Columns = """
        columns(name) AS (
          SELECT '_rowid_' FROM given
          WHERE NOT EXISTS (SELECT 1 FROM pragma_table_xinfo(given.name) WHERE lower(name) = '_rowid_')
            AND (NOT EXISTS (SELECT 1 FROM pragma_table_xinfo(given.name) WHERE pk) OR EXISTS (
              SELECT 1 FROM pragma_index_list(given.name) AS i, pragma_index_xinfo(i.name) AS c WHERE origin = 'pk' AND c.cid = -1))
          UNION ALL
          SELECT '"' || replace(c.name, '"', '""') || '"' FROM given, pragma_table_xinfo(given.name) AS c WHERE hidden = 0)
        """;

    // Prints a query, whose rows are the INSERT statements. The shell puts a comma between its columns.
    private const string Rows = $"""
        {Columns},
        target(name) AS (SELECT '"' || replace(name, '"', '""') || '"' FROM given)
        SELECT 'SELECT ' || quote('INSERT INTO ' || target.name || '(' || group_concat(columns.name) || ') VALUES(')
          || ' || ' || group_concat(replace('{Literal}', '@', columns.name)) || ' || '');'' FROM ' || target.name || ' NOT INDEXED;'
        FROM columns, target
        """;

    // A definition may end with a comment.
    private const string Definitions = """
        SELECT sql || CASE WHEN instr(sql, '--') AND substr(sql, -1) <> char(10) THEN char(10) ELSE '' END || ';' FROM sqlite_master, given
        WHERE tbl_name = given.name COLLATE NOCASE AND sql IS NOT NULL
        """;

    private const string Counter = """
        SELECT 'DELETE FROM sqlite_sequence WHERE name = ' || quote(name) || '; INSERT INTO sqlite_sequence VALUES(' || quote(name) || ',' || quote(seq) || ');'
        FROM sqlite_sequence JOIN given USING (name)
        """;

    /// <param name="name">In hex, and in the encoding of the database.</param>
    /// <param name="hasCounters">Whether the database has the table <c>sqlite_sequence</c>.</param>
    public static async Task WriteAsync(TableDump dump, string[] shell, string name, string encoding, bool hasCounters)
    {
        var given = $"WITH given(name) AS (SELECT CAST(X'{name}' AS TEXT))";
        var definitions = Encoding.Latin1.GetString(await dump.ReadAsync([.. shell, $"{given} {Definitions}"]));
        if (
            Token()
                .Matches(definitions)
                .Any(token => token.Groups["quoted"].Value.Contains("\r\n", StringComparison.Ordinal))
        )
        {
            dump.Warn("has CRLF in a quoted text of its definition, which sqlite3 loads as LF");
        }

        string[] commands =
        [
            ".separator ,",
            ".output rows.sql",
            $"{given}, {Rows}",
            ".output",
            $"SELECT 'PRAGMA encoding = ''{encoding}''; PRAGMA foreign_keys = OFF; BEGIN TRANSACTION;'",
            $"{given} {Definitions} AND type = 'table'",
            ".read rows.sql",
            .. hasCounters ? [$"{given} {Counter}"] : Array.Empty<string>(),
            $"{given} {Definitions} AND type <> 'table' ORDER BY sqlite_master.rowid",
            "SELECT 'COMMIT;'",
        ];
        await dump.RunAsync([.. shell, "-bail", .. commands]);
    }

    [GeneratedRegex("""--[^\n]*|/\*.*?\*/|(?<quoted>'[^']*'|"[^"]*"|`[^`]*`|\[[^]]*])""", RegexOptions.Singleline)]
    private static partial Regex Token();
}
