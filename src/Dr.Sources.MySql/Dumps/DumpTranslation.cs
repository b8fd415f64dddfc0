using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Dumps;

/// <summary>
/// Decides what is sent to the server for each statement of a plain dump. Schemas get their target names, statements that would change
/// the server itself are left out and reported, and events are held back until the rest is verified.
/// </summary>
internal sealed partial class DumpTranslation(IReadOnlyList<SchemaPlan> schemas, ServerFlavour to)
{
    private readonly List<Finding> _left = [];

    // The schema of the last USE; null if that schema is not restored.
    private SchemaPlan? _current = schemas[0];

    public DumpScope Scope { get; init; } = new(schemas, DumpScope.IsRenamed(schemas));

    /// <summary>A trial load also creates the events, disabled, to find out whether the server accepts them.</summary>
    public bool IsTrial { get; init; }

    /// <summary>Statements that were not run.</summary>
    public IReadOnlyList<Finding> Left => [.. _left.Distinct()];

    /// <summary>Translates a whole dump without running it.</summary>
    /// <exception cref="DrException">A statement would reach outside the restored schemas (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task CheckAsync(Stream dump, string name, CancellationToken cancellationToken)
    {
        await foreach (var (statement, line, _) in DumpStatements.ReadAsync(dump, cancellationToken))
        {
            try
            {
                Prepare(statement);
            }
            catch (DrException refused)
            {
                throw new DrException(
                    refused.Code,
                    $"cannot restore {name}: line {line}: {refused.Message}",
                    refused.Hint
                );
            }
        }
    }

    /// <returns>The statement to run, or null if it is left out.</returns>
    public string? Prepare(DumpStatement statement)
    {
        // The dumped schema had an unfinished restore, and this run keeps its own journal in that table.
        if (statement.Verb.Length == 0 || JournalTable.IsNamedBy(statement.Text))
        {
            return null;
        }

        if (statement.Verb == "USE")
        {
            _current = Planned(statement.Schema);
            return _current is null ? null : $"USE {Sql.Name(_current.Target)}";
        }

        if (statement.Object == "DATABASE")
        {
            return statement.Verb == "DROP" ? null : SchemaOptions(statement);
        }

        if (ChangesServer().Match(statement.Text) is { Success: true } foreign)
        {
            _left.Add(NotRun(foreign.Groups["what"].Value));
            return null;
        }

        // SET statements still run, because they also apply to the schemas that follow.
        if (_current is null && statement.Verb != "SET" && !NamesPlanned(statement))
        {
            return null;
        }

        var confined = Scope.Confine(statement);
        return statement.Object != "EVENT" ? CollationClause.Keep(confined, to)
            : IsTrial && statement.Verb == "CREATE" ? statement.WithText(confined).AsDisabledEvent()
            : null;
    }

    /// <summary>The second pass: the events of one schema, and the settings under which they are created.</summary>
    public Func<DumpStatement, string?> EventsOf(SchemaPlan schema)
    {
        var current = schemas[0].Name;
        return statement =>
        {
            current = statement.Verb == "USE" ? statement.Schema : current;
            var isWanted = statement.Object == "EVENT" && (statement.ObjectSchema ?? current) == schema.Name;
            var isSetting = statement.Verb == "SET" && !ChangesServer().IsMatch(statement.Text);
            return isWanted || isSetting ? Scope.Confine(statement) : null;
        };
    }

    // The schema exists already and holds the journal, so only its character set is left to apply. Dumps also change it temporarily
    // around routines that were created under another one.
    private string? SchemaOptions(DumpStatement statement)
    {
        if ((statement.Schema is { } name ? Planned(name) : _current) is not { } schema)
        {
            _left.AddRange(statement.Schema is { } other ? [NotRestored(other)] : []);
            return null;
        }

        var options = Options().Match(statement.Text);
        return options.Success
            ? $"ALTER DATABASE {Sql.Name(schema.Target)} {CollationClause.KeepOfSchema(options.Value, to)}"
            : null;
    }

    private bool NamesPlanned(DumpStatement statement) =>
        statement.Qualifiers() is [var first, ..] && statement.IsSubject(first) && Planned(first.Name) is not null;

    private SchemaPlan? Planned(string? name) => schemas.FirstOrDefault(schema => schema.Name == name);

    private static Finding NotRun(string what) =>
        new(
            Severity.Notice,
            Codes.Mysql.StatementLeftOut,
            "the dump",
            $"{what} was not run: it would change the server and not the schema",
            "run it manually if this server replaces the old one in replication"
        );

    private static Finding NotRestored(string schema) =>
        new(
            Severity.Notice,
            Codes.Mysql.SchemaLeftOut,
            schema,
            "is in the dump and was not restored: it is a system schema, or has no tables",
            "create accounts manually: CREATE USER, GRANT"
        );

    private const RegexOptions Style =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
    private const int Timeout = 10_000;

    [GeneratedRegex(@"\bCHARACTER SET \w+( COLLATE \w+)?", Style, Timeout)]
    private static partial Regex Options();

    [GeneratedRegex(
        @"^(/\*M?!\d+ *)?(?<what>SET\s+(@@)?(GLOBAL|PERSIST|PERSIST_ONLY)[. ]\w+|SET @@SESSION\.SQL_LOG_BIN|SET @MYSQLDUMP_TEMP_LOG_BIN|CHANGE (MASTER|REPLICATION SOURCE) TO)",
        Style,
        Timeout
    )]
    private static partial Regex ChangesServer();
}
