using Dr.Sources.MySql.Dumps;

namespace Dr.Sources.MySql.Binlog;

internal static class SqlClauses
{
    /// <summary>Splits tokens at the commas outside parentheses. No clause is empty.</summary>
    public static IEnumerable<List<SqlToken>> Split(IEnumerable<SqlToken> tokens)
    {
        List<List<SqlToken>> clauses =
        [
            [],
        ];
        var depth = 0;
        foreach (var token in tokens)
        {
            depth +=
                token.Is('(') ? 1
                : token.Is(')') ? -1
                : 0;
            if (depth <= 0 && token.Is(','))
            {
                clauses.Add([]);
            }
            else
            {
                clauses[^1].Add(token);
            }
        }

        return clauses.Where(clause => clause.Count > 0);
    }
}
