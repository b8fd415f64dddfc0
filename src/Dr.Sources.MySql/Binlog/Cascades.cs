using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Which tables lose rows by <c>ON DELETE CASCADE</c>, according to the definitions that it was given. The binary log lacks those rows.</summary>
internal sealed class Cascades
{
    private readonly Dictionary<string, HashSet<string>> _children = [];

    /// <param name="sql">A CREATE TABLE or ALTER TABLE of that table.</param>
    public void Learn(string schema, string table, string sql, SqlQuoting quoting)
    {
        var tokens = SqlTokenizer.Read(sql, quoting).ToList();
        var parent = "";
        for (var at = 0; at + 1 < tokens.Count; at++)
        {
            if (tokens[at].Is("REFERENCES") && at + 3 < tokens.Count)
            {
                parent = tokens[at + 2].Is('.')
                    ? $"{tokens[at + 1].Name}.{tokens[at + 3].Name}"
                    : $"{schema}.{tokens[at + 1].Name}";
            }
            else if (tokens[at].Is("DELETE") && tokens[at + 1].Is("CASCADE"))
            {
                _children.TryAdd(parent, []);
                _children[parent].Add($"{schema}.{table}");
            }
        }
    }

    /// <summary>All tables that a deletion in this one reaches. It may be among them.</summary>
    public List<string> Below(string table)
    {
        List<string> found = [.. _children.GetValueOrDefault(table) ?? []];
        for (var index = 0; index < found.Count; index++)
        {
            found.AddRange([.. (_children.GetValueOrDefault(found[index]) ?? []).Except(found)]);
        }

        return found;
    }
}
