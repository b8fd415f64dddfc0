using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Binlog;

/// <summary>What a statement in a binary log does, and to which schemas. Pure.</summary>
internal sealed class LoggedStatement
{
    private readonly QueryEvent _query;
    private readonly List<SqlToken> _tokens;
    private readonly int _kindAt;

    public LoggedStatement(QueryEvent query)
    {
        _query = query;
        _tokens = [.. SqlTokenizer.Read(query.Text, query.Quoting)];
        _kindAt = At(0).Is("TRUNCATE") && !At(1).Is("TABLE") ? 0 : _tokens.FindIndex(IsKindOfObject);
    }

    public enum Effect
    {
        /// <summary>It changes nothing in the schemas.</summary>
        None,
        Begin,
        Commit,
        Rollback,
        Savepoint,

        /// <summary>DDL on objects of the schemas only.</summary>
        Definition,

        /// <summary>It drops or replaces one of the schemas.</summary>
        DropsSchema,

        /// <summary>DDL on objects both inside and outside the schemas.</summary>
        Mixed,

        /// <summary>Anything else that may change the schemas, such as an UPDATE that was not logged as rows.</summary>
        Unknown,
    }

    /// <summary>Whether it creates, alters or drops a scheduled event.</summary>
    public bool IsOfEvent => IsDefinition && At(_kindAt).Is("EVENT");

    private bool IsDefinition => At(0).Is("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE") && _kindAt >= 0;

    private bool IsOfSchema => IsDefinition && At(_kindAt).Is("DATABASE", "SCHEMA");

    public Effect EffectOn(IReadOnlySet<string> schemas)
    {
        var first = At(0);
        return first.Is("BEGIN") || (first.Is("XA") && At(1).Is("START")) ? Effect.Begin
            : first.Is("COMMIT") ? Effect.Commit
            : first.Is("ROLLBACK") && _tokens.Count == 1 ? Effect.Rollback
            : first.Is("SAVEPOINT", "ROLLBACK") ? Effect.Savepoint
            : _tokens.Count == 0 || first.Is("GRANT", "REVOKE", "FLUSH", "ANALYZE", "OPTIMIZE", "REPAIR", "XA")
                ? Effect.None
            : first.Is("SET") && At(1).Is("PASSWORD", "DEFAULT") ? Effect.None
            : IsDefinition ? EffectOfDefinition(schemas)
            : schemas.Contains(_query.Schema) || SchemaQualifiers.In(_tokens).Any(name => schemas.Contains(name.Name))
                ? Effect.Unknown
            : Effect.None;
    }

    /// <summary>The statement for schemas that have other names.</summary>
    /// <param name="nameOf">The new name of a schema; null if it keeps its name.</param>
    public string Renamed(Func<string, string?> nameOf)
    {
        IEnumerable<SqlToken> names = IsOfSchema
            ? _tokens.Skip(_kindAt + 1).Take(1).Where(name => name.IsName)
            : SchemaQualifiers.In(_tokens).Union(Targets().Where(at => At(at + 1).Is('.')).Select(At));
        // MySQL adds this clause to CREATE TABLE … SELECT, and then accepts nothing but rows until the commit.
        var hasClause =
            At(0).Is("CREATE") && At(_tokens.Count - 2).Is("START") && At(_tokens.Count - 1).Is("TRANSACTION");
        var text = new StringBuilder(hasClause ? _query.Text[.._tokens[^2].Start] : _query.Text);
        foreach (var name in names.OrderByDescending(name => name.Start))
        {
            if (nameOf(name.Name) is { } renamed)
            {
                text.Remove(name.Start, name.End - name.Start).Insert(name.Start, Sql.Name(renamed));
            }
        }

        return text.ToString();
    }

    private static bool IsKindOfObject(SqlToken token) =>
        token.Is("TABLE", "TABLES", "INDEX", "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "PACKAGE", "SEQUENCE", "EVENT")
        || token.Is("DATABASE", "SCHEMA", "USER", "ROLE", "SERVER", "TABLESPACE", "TEMPORARY", "INSTANCE");

    private Effect EffectOfDefinition(IReadOnlySet<string> schemas)
    {
        if (At(_kindAt).Is("USER", "ROLE", "SERVER", "TABLESPACE", "TEMPORARY", "INSTANCE"))
        {
            return Effect.None;
        }

        // The server logs the schema that the statement names as its default schema.
        if (IsOfSchema)
        {
            return !schemas.Contains(_query.Schema) ? Effect.None
                : At(0).Is("ALTER") ? Effect.Definition
                : At(0).Is("DROP") || At(1).Is("OR") ? Effect.DropsSchema
                : Effect.None;
        }

        var areOurs = Targets()
            .Select(at => At(at + 1).Is('.') ? (Schema: At(at).Name, At(at + 2).Name) : (_query.Schema, At(at).Name))
            .Select(target => schemas.Contains(target.Schema) && target.Name != JournalTable.Name)
            .ToList();
        return !areOurs.Contains(true) ? Effect.None
            : areOurs.Contains(false) ? Effect.Mixed
            : Effect.Definition;
    }

    /// <summary>The indexes of the tokens at which the names of the changed objects begin.</summary>
    private IEnumerable<int> Targets()
    {
        var first = At(_kindAt).Is("INDEX") ? _tokens.FindIndex(_kindAt, token => token.Is("ON")) + 1 : _kindAt + 1;
        while (At(first).Is("IF", "NOT", "EXISTS") || (At(first).Is("BODY") && At(first - 1).Is("PACKAGE")))
        {
            first++;
        }

        var isList = At(0).Is("DROP", "RENAME");
        var isAlter = At(0).Is("ALTER") && At(_kindAt).Is("TABLE");
        return Enumerable
            .Range(first, Math.Max(0, _tokens.Count - first))
            .Where(at => At(at).IsName)
            .Where(at =>
                at == first
                || (isList && (At(at - 1).Is(',') || At(at - 1).Is("TO")))
                || (isAlter && At(at - 1).Is("TABLE"))
                || (isAlter && At(at - 1).Is("TO", "AS") && At(at - 2).Is("RENAME"))
                || (isAlter && At(at - 1).Is("RENAME") && !At(at).Is("TO", "AS", "COLUMN", "INDEX", "KEY"))
            );
    }

    private SqlToken At(int index) =>
        index >= 0 && index < _tokens.Count ? _tokens[index] : new SqlToken("", 0, 0, SqlTokenKind.Value);
}
