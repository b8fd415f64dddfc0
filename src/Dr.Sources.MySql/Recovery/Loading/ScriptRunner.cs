using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Dr.Errors;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Runs a script on one session that uses the target schema. Statements that create or select a schema are skipped, because the
/// target may have a different name.
/// </summary>
internal sealed partial class ScriptRunner(MySqlSession session)
{
    private const string Asking = "read the session's settings";
    private static readonly byte[] s_intoAJournal = Encoding.UTF8.GetBytes(
        $"INSERT INTO {Sql.Name(JournalTable.Name)}"
    );
    private string _characterSet = "utf8mb4";
    private bool _hasHalfLetters;
    private readonly SqlModes _modes = new(session.Flavour);

    /// <summary>Maps each statement to the one to run, or to null to skip it.</summary>
    public Func<string, string?> Prepare { get; set; } = ExceptSchemas;

    /// <summary>Whether INSERTs are sent as raw bytes. Valid only if <see cref="Prepare"/> does not change them.</summary>
    public bool LeavesRowsAlone { get; init; }

    /// <summary>Whether the script continues after this error.</summary>
    public Func<DatabaseException, bool> GoesOnAfter { get; init; } = _ => false;

    /// <summary>Modes that the script asks for and the server does not know.</summary>
    public IReadOnlySet<string> UnknownModes => _modes.Unknown;

    /// <summary>How the session reads quotes at the current statement.</summary>
    public SqlQuoting Quoting { get; private set; } = SqlQuoting.Default;

    /// <summary>The number of rows inserted.</summary>
    public long Rows { get; private set; }

    /// <param name="what">The script's name, for messages.</param>
    /// <exception cref="DatabaseException">A statement failed; the message has its line.</exception>
    /// <exception cref="IntegrityException">The script is truncated, or contains a forbidden statement.</exception>
    public async Task RunAsync(Stream script, string what, CancellationToken cancellationToken)
    {
        var largest = await LargestStatementAsync(cancellationToken);
        using var reader = new SqlScriptReader(script, largest) { Quoting = Quoting };
        while (await reader.ReadAsync(cancellationToken))
        {
            if (LeavesRowsAlone && IsRows(reader.Statement.Span))
            {
                Rows += await session.InsertAsync(
                    reader.Statement,
                    $"run {what}, line {reader.Line}",
                    cancellationToken
                );
                continue;
            }

            var bytes = NonUtf8Strings.Rewrite(reader.Statement, Quoting, _characterSet, _hasHalfLetters);
            var statement = Encoding.UTF8.GetString(bytes.Span);
            // Without such a table, these bytes can only be a BLOB, and MySQL rejects them as text.
            _hasHalfLetters |= MakesHalfLetters().IsMatch(statement);
            await RunAsync(statement, $"{what}, line {reader.Line}", cancellationToken);
            reader.Quoting = Quoting;
        }
    }

    private async Task RunAsync(string statement, string what, CancellationToken cancellationToken)
    {
        if (Prepare(statement) is not { } wanted)
        {
            return;
        }

        var prepared = _modes.Known(wanted);
        try
        {
            var changed = await session.ExecuteAsync(prepared, $"run {what}", cancellationToken);
            Rows += IsInsert(prepared) ? changed : 0;
        }
        catch (DatabaseException exception) when (GoesOnAfter(exception))
        {
            return;
        }

        if (ChangesTheSession().IsMatch(prepared))
        {
            await LearnAsync(cancellationToken);
        }
    }

    /// <summary>Skips statements that create or select a schema, and another run's journal in older points.</summary>
    public static string? ExceptSchemas(string statement) =>
        ChoosesASchema().IsMatch(statement) || JournalTable.IsNamedBy(statement) ? null : statement;

    /// <summary>Allows only INSERTs and session settings, which cannot end the transaction.</summary>
    public static Func<string, string?> RowsOnly(ArtifactName name) =>
        statement =>
            ExceptSchemas(statement) is null ? null
            : IsInsert(statement) || IsSetting(statement) ? statement
            : throw new IntegrityException(
                $"{name} holds a statement that is neither rows nor a setting",
                "restore from another point, and report this"
            );

    // Invalid UTF-8 must be rewritten first, and another run's journal is skipped.
    private static bool IsRows(ReadOnlySpan<byte> statement) =>
        statement.StartsWith("INSERT "u8) && !statement.StartsWith(s_intoAJournal) && Utf8.IsValid(statement);

    private static bool IsInsert(string statement) =>
        statement.StartsWith("INSERT ", StringComparison.OrdinalIgnoreCase)
        || statement.StartsWith("REPLACE ", StringComparison.OrdinalIgnoreCase);

    public static bool IsSetting(string statement) =>
        statement.StartsWith("SET ", StringComparison.OrdinalIgnoreCase) || ConditionalSetting().IsMatch(statement);

    private async Task<long> LargestStatementAsync(CancellationToken cancellationToken) =>
        long.Parse(
            await session.ValueAsync("SELECT @@SESSION.max_allowed_packet", Asking, cancellationToken) ?? "0",
            CultureInfo.InvariantCulture
        );

    // The session's SQL mode determines quoting, and its character set is the introducer for non-UTF-8 strings.
    private async Task LearnAsync(CancellationToken cancellationToken)
    {
        var settings = await session.FirstAsync(
            "SELECT @@SESSION.sql_mode AS m, @@SESSION.character_set_client AS c",
            Asking,
            cancellationToken
        );
        (Quoting, _characterSet) = (SqlQuoting.Of(settings!.Text("m")), settings.Text("c"));
    }

    private const RegexOptions Style =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
    private const int WaitTimeout = 10_000;

    [GeneratedRegex(@"^(/\*!\d* *)?(USE|(CREATE|DROP)\s+(/\*!\d* *)?(DATABASE|SCHEMA))\b", Style, WaitTimeout)]
    private static partial Regex ChoosesASchema();

    [GeneratedRegex(@"^CREATE TABLE (?s:.*)\b(ucs2|utf32)\b", Style, WaitTimeout)]
    private static partial Regex MakesHalfLetters();

    [GeneratedRegex(@"^/\*M?!\d+ *SET\b", Style, WaitTimeout)]
    private static partial Regex ConditionalSetting();

    [GeneratedRegex(@"^(/\*M?!\d+ *)?SET\b[^;]*\b(sql_mode|names|character_set_client|charset)\b", Style, WaitTimeout)]
    private static partial Regex ChangesTheSession();
}
