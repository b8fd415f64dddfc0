using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Binlog;

/// <summary>What a statement in a binary log does, and to which schemas. Pure.</summary>
internal sealed class LoggedStatement
{
    private readonly QueryEvent _query;
    private readonly string _text;
    private readonly List<SqlToken> _tokens;
    private readonly StatementPrefix _prefix;
    private readonly int _kindAt;

    public LoggedStatement(QueryEvent query)
    {
        _query = query;
        _tokens = [.. SqlTokenizer.Read(query.Text, query.Quoting)];
        _prefix = new StatementPrefix(_tokens);
        // Blanking the prefix keeps the offsets of the other tokens, and the markers of executable comments.
        _text = _tokens
            .Take(_prefix.Length)
            .Aggregate(query.Text, (text, token) => text[..token.Start].PadRight(token.End) + text[token.End..]);
        _tokens.RemoveRange(0, _prefix.Length);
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

    /// <inheritdoc cref="LoggedSession.IsUncommittedAlter"/>
    public bool IsUncommitted => _query.Session.IsUncommittedAlter;

    /// <summary>The first object that it changes.</summary>
    public string Subject => Subjects[0];

    /// <summary>The objects that it changes, as <c>schema.name</c>; at least one.</summary>
    public IReadOnlyList<string> Subjects =>
        [
            .. Targets()
                .Select(ObjectAt)
                .Select(target => $"{target.Schema}.{target.Name}")
                .DefaultIfEmpty(_query.Schema),
        ];

    /// <summary>Its first word in upper case, REPLACE for CREATE OR REPLACE, or PARTITION if it removes the rows of one; null unless it is about tables.</summary>
    public string? TableVerb =>
        !At(_kindAt).Is("TABLE", "TABLES", "TRUNCATE") ? null
        : At(0).Is("ALTER") && Subjects.Count == 2 && _tokens.Exists(token => token.Is("RENAME")) ? "RENAME"
        : At(0).Is("CREATE") && At(2).Is("REPLACE") ? "REPLACE"
        : At(0).Is("ALTER")
        && Enumerable
            .Range(0, _tokens.Count)
            .Any(at => At(at).Is("DROP", "TRUNCATE", "EXCHANGE", "CONVERT") && At(at + 1).Is("PARTITION"))
            ? "PARTITION"
        : At(0).Name.ToUpperInvariant();

    public bool UsesSystemTimeZone => At(_kindAt).Is("TABLE") && _query.Session.TimeZone == "SYSTEM";

    /// <summary>Whether a session with <c>binlog_format = ROW</c> would have logged it as rows.</summary>
    public bool IsDataChange => At(0).Is("INSERT", "REPLACE", "UPDATE", "DELETE", "SELECT", "DO", "WITH", "LOAD");

    public bool CreatesFunctionOrTrigger => At(0).Is("CREATE") && At(_kindAt).Is("FUNCTION", "TRIGGER");

    /// <summary><c>user@host</c>, which the server always logs with both parts quoted; null if there is none.</summary>
    public string? Definer =>
        _tokens.FindIndex(token => token.Is("DEFINER")) is > 0 and var at && at < _kindAt && At(at + 3).Text is "@"
            ? $"{At(at + 2).Name}@{At(at + 4).Name}"
            : null;

    /// <summary>The storage engine in a table's <c>ENGINE =</c> option; null if there is none, or if it is an alias of a built-in one.</summary>
    public string? Engine
    {
        get
        {
            for (var (at, depth) = (0, 0); At(_kindAt).Is("TABLE") && at < _tokens.Count; at++)
            {
                depth +=
                    At(at).Is('(') ? 1
                    : At(at).Is(')') ? -1
                    : 0;
                if (depth == 0 && At(at).IsName && At(at - 1).Is('=') && At(at - 2).Is("ENGINE"))
                {
                    return At(at).Is("HEAP", "MERGE", "INNOBASE", "MARIA") ? null : At(at).Name;
                }
            }

            return null;
        }
    }

    private bool IsDefinition => At(0).Is("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE") && _kindAt >= 0;

    private bool IsOfSchema => IsDefinition && At(_kindAt).Is("DATABASE", "SCHEMA");

    public Effect EffectOn(IReadOnlySet<string> schemas)
    {
        var first = At(0);
        return first.Is("BEGIN") || (first.Is("XA") && At(1).Is("START")) ? Effect.Begin
            : first.Is("COMMIT") ? Effect.Commit
            : first.Is("ROLLBACK") && _tokens.Count == 1 ? Effect.Rollback
            : first.Is("SAVEPOINT", "ROLLBACK") ? Effect.Savepoint
            : _tokens.Count == 0
            || IsUncommitted
            || first.Is("GRANT", "REVOKE", "FLUSH", "ANALYZE", "OPTIMIZE", "REPAIR", "XA")
                ? Effect.None
            : first.Is("SET") && At(1).Is("PASSWORD", "DEFAULT") ? Effect.None
            : IsDefinition ? EffectOfDefinition(schemas)
            : schemas.Contains(_query.Schema) || SchemaQualifiers.In(_tokens).Any(name => schemas.Contains(name.Name))
                ? Effect.Unknown
            : Effect.None;
    }

    /// <summary>For a <see cref="Effect.Definition"/>: why the log and the schemas do not determine its result.</summary>
    /// <returns>A predicate without names or values, because it is stored in clear; null if the result is determined.</returns>
    public string? FindUnrepeatable(IReadOnlySet<string> schemas) =>
        _query.Error != 0 ? $"failed partway on the source, with error {_query.Error}"
        : _prefix.Tokens.Any(AlterTableRules.IsVariable) ? "takes a setting from a variable"
        // The server parsed it in the session's mode, and logged the statement's mode.
        : _prefix.Tokens.Any(token => token.Is("sql_mode")) && _text.AsSpan().ContainsAny("\"\\|")
            ? "was parsed in an sql_mode that is not logged"
        : !At(0).Is("CREATE", "ALTER") || !At(_kindAt).Is("TABLE", "VIEW") ? null
        : DependsOnOtherSchema(schemas) ? "depends on a schema that is not protected"
        : At(_kindAt).Is("VIEW") ? null
        : At(0).Is("ALTER") ? AlterTableRules.FindUnrepeatable(_tokens)
        : _tokens.Exists(token => token.Is("SELECT"))
            ? "fills a table from a query, in a session whose binlog_format is not ROW"
        : null;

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
        var text = new StringBuilder(hasClause ? _text[.._tokens[^2].Start] : _text);
        foreach (var name in names.OrderByDescending(name => name.Start))
        {
            if (nameOf(name.Name) is { } renamed)
            {
                text.Remove(name.Start, name.End - name.Start).Insert(name.Start, Sql.Name(renamed));
            }
        }

        // If some of the objects did not exist, MariaDB drops the others and logs all names without an error.
        if (At(0).Is("DROP") && At(1).Is("TABLE", "VIEW", "SEQUENCE") && !At(2).Is("IF"))
        {
            text.Insert(At(1).End, " IF EXISTS");
        }

        return _prefix.Text + text.ToString().TrimStart();
    }

    // An unqualified name in REFERENCES is in the table's own schema. Other unqualified names are in the default schema.
    private bool DependsOnOtherSchema(IReadOnlySet<string> schemas) =>
        SchemaQualifiers.In(_tokens).Any(name => !schemas.Contains(name.Name))
        || (
            _query.Schema.Length > 0
            && !schemas.Contains(_query.Schema)
            && (At(_kindAt).Is("VIEW") || Enumerable.Range(0, _tokens.Count).Any(IsUnqualifiedSource))
        );

    private bool IsUnqualifiedSource(int at) =>
        At(at).IsName
        && !At(at + 1).Is('.')
        && (
            At(at - 1).Is("LIKE")
            || At(at - 2).Is("NEXTVAL", "LASTVAL", "SETVAL")
            || (At(at - 2).Is("VALUE") && At(at - 1).Is("FOR"))
        );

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
            .Select(ObjectAt)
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

    private (string Schema, string Name) ObjectAt(int at) =>
        At(at + 1).Is('.') ? (At(at).Name, At(at + 2).Name) : (_query.Schema, At(at).Name);

    private SqlToken At(int index) =>
        index >= 0 && index < _tokens.Count ? _tokens[index] : new SqlToken("", 0, 0, SqlTokenKind.Value);
}
