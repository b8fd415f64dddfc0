using System.Text.RegularExpressions;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Translates table and index DDL between server dialects, only if the meaning is exactly the same. Pure.</summary>
internal static partial class FlavourTranslation
{
    /// <returns>The statement unchanged if it creates neither a table nor indexes, or if both servers use the same syntax.</returns>
    public static string Of(string statement, ServerFlavour from, ServerFlavour to)
    {
        if (from.UsesGeomcollection && !to.UsesGeomcollection)
        {
            statement = Replaced(statement, ShortCollection(), "geometrycollection");
        }

        if (from.IsMariaDb == to.IsMariaDb)
        {
            return statement;
        }

        Func<string, string> translated = to.IsMariaDb ? item => ToMariaDb(item, to) : ToMySql;
        return TableText.Of(statement) is { } table
                ? (table with { Items = [.. table.Items.Select(translated)] }).ToString()
            : statement.StartsWith("ALTER TABLE ", StringComparison.Ordinal) ? translated(statement)
            : statement;
    }

    private static string ToMySql(string item) =>
        TableText.IsColumn(item) ? WithParentheses(item) : Replaced(item, IgnoredIndex(), "INVISIBLE");

    private static string ToMariaDb(string item, ServerFlavour to)
    {
        var text = Replaced(item, Introducer(), "");
        if (!TableText.IsColumn(text))
        {
            return to.HasHiddenIndexes ? Replaced(text, InvisibleIndex(), "IGNORED") : text;
        }

        return to.HasHiddenColumns && HasValueUnasked(text) ? Replaced(text, InvisibleColumn(), "INVISIBLE") : text;
    }

    // MariaDB rejects an invisible column that every INSERT would have to name.
    private static bool HasValueUnasked(string column) =>
        SqlMask.Of(column) is var mask
        && (!mask.Contains(" NOT NULL", StringComparison.Ordinal) || Unasked().IsMatch(mask));

    // MariaDB accepts any expression as a default. MySQL needs parentheses around everything except literals and the current time, and
    // around literals too for TEXT and BLOB columns.
    private static string WithParentheses(string column)
    {
        var mask = SqlMask.Of(column);
        if (Default().Match(OutsideOfParentheses(mask)) is not { Success: true } keyword)
        {
            return column;
        }

        var begin = keyword.Index + keyword.Length;
        var next = BehindDefault().Match(OutsideOfParentheses(mask[begin..]));
        var end = next.Success ? begin + next.Index : column.Length;
        return NeedsParentheses(mask[begin..end], TableText.TypeOf(column))
            ? $"{column[..begin]}({column[begin..end]}){column[end..]}"
            : column;
    }

    private static bool NeedsParentheses(string expression, string type) =>
        expression is not "NULL"
        && !(expression[0] == '(' && SqlScan.Parentheses(expression, 0).Close == expression.Length - 1)
        && !(type is "timestamp" or "datetime" && TimeOfTheClock().IsMatch(expression))
        && (
            type.EndsWith("text", StringComparison.Ordinal)
            || type.EndsWith("blob", StringComparison.Ordinal)
            || !Literal().IsMatch(expression)
        );

    // The same length as the mask, with dots for everything inside parentheses.
    private static string OutsideOfParentheses(string mask)
    {
        var flat = mask.ToCharArray();
        var depth = 0;
        for (var index = 0; index < flat.Length; index++)
        {
            depth -= flat[index] == ')' ? 1 : 0;
            var isInside = depth > 0;
            depth += flat[index] == '(' ? 1 : 0;
            flat[index] = isInside ? '.' : flat[index];
        }

        return new string(flat);
    }

    private static string Replaced(string sql, Regex pattern, string by)
    {
        foreach (var match in pattern.Matches(SqlMask.Of(sql)).Reverse())
        {
            sql = sql[..match.Index] + by + sql[(match.Index + match.Length)..];
        }

        return sql;
    }

    private const RegexOptions Style = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
    private const int WaitTimeout = 10_000;

    [GeneratedRegex(@" DEFAULT ", Style, WaitTimeout)]
    private static partial Regex Default();

    [GeneratedRegex(@" (ON UPDATE|COMMENT|CHECK|AUTO_INCREMENT|INVISIBLE|/\*)", Style, WaitTimeout)]
    private static partial Regex BehindDefault();

    [GeneratedRegex(@"^current_timestamp\(\d?\)$", Style, WaitTimeout)]
    private static partial Regex TimeOfTheClock();

    [GeneratedRegex(@"^((_\w+|[bx])?'\.*'|0x[0-9A-Fa-f]+|[-+]?[0-9.]+(e[-+]?[0-9]+)?)$", Style, WaitTimeout)]
    private static partial Regex Literal();

    [GeneratedRegex(@"(?<= )IGNORED\b", Style, WaitTimeout)]
    private static partial Regex IgnoredIndex();

    [GeneratedRegex(@"/\*!80000 INVISIBLE \*/", Style, WaitTimeout)]
    private static partial Regex InvisibleIndex();

    [GeneratedRegex(@"/\*!80023 INVISIBLE \*/", Style, WaitTimeout)]
    private static partial Regex InvisibleColumn();

    [GeneratedRegex(@" (DEFAULT|AUTO_INCREMENT|GENERATED)\b", Style, WaitTimeout)]
    private static partial Regex Unasked();

    [GeneratedRegex(@"(?<=^ *`\.*` )geomcollection\b", Style | RegexOptions.Multiline, WaitTimeout)]
    private static partial Regex ShortCollection();

    // MySQL writes this introducer before every string. MariaDB stores a generated column's expression as text, and fails to escape
    // the quotes in a string that has it. DDL scripts are read as utf8mb4 anyway.
    [GeneratedRegex(@"\b_utf8mb4(?=')", Style, WaitTimeout)]
    private static partial Regex Introducer();
}
