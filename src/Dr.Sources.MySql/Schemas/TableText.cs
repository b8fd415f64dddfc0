namespace Dr.Sources.MySql.Schemas;

/// <summary>A server-generated CREATE TABLE, split at its parentheses. Pure.</summary>
/// <param name="Head">Up to the parenthesis.</param>
/// <param name="Items">Columns, keys, checks.</param>
/// <param name="Tail">From the closing parenthesis on.</param>
internal sealed record TableText(string Head, IReadOnlyList<string> Items, string Tail)
{
    /// <summary>Null if the statement is not a CREATE TABLE.</summary>
    /// <exception cref="FormatException">It is not as servers write it.</exception>
    public static TableText? Of(string statement) =>
        statement.StartsWith("CREATE TABLE ", StringComparison.Ordinal) ? Parse(statement) : null;

    /// <exception cref="FormatException">It is not a server-generated CREATE TABLE.</exception>
    public static TableText Parse(string shown)
    {
        if (SqlScan.IndexOf(shown, "(") is not (>= 0 and var open))
        {
            throw new FormatException("the column list is missing");
        }

        var (close, commas) = SqlScan.Parentheses(shown, open);
        var ends = commas.Append(close).ToList();
        var items = ends.Select((end, index) => shown[((index == 0 ? open : ends[index - 1]) + 1)..end].Trim());
        return new TableText(shown[..open], [.. items], shown[close..]);
    }

    public string Name => SqlScan.Names(Head).First();

    /// <summary>By name, in any case: the definition of each column.</summary>
    public Dictionary<string, string> Columns() =>
        Items.Where(IsColumn).ToDictionary(item => SqlScan.Names(item).First(), StringComparer.OrdinalIgnoreCase);

    public static bool IsColumn(string item) => item.StartsWith('`');

    /// <summary>The first word after a column's name, for example <c>varchar</c>.</summary>
    public static string TypeOf(string column)
    {
        var begin = SqlScan.EndOfQuoted(column, 0) + 1;
        var rest = column[Math.Min(begin, column.Length)..];
        return string.Concat(rest.TakeWhile(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
    }

    public override string ToString() => $"{Head}(\n  {string.Join(",\n  ", Items)}\n{Tail}";
}
