using System.Text.RegularExpressions;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <param name="Settings">The SET statement that must precede <paramref name="Create"/>.</param>
internal sealed partial record TriggerScript(string Name, string Settings, string Create)
{
    public static TriggerScript Of(StoredObject trigger) => new(trigger.Name, CodeText.Settings(trigger), trigger.Sql);

    /// <summary>Null unless the statement sets the SQL mode.</summary>
    public static SqlQuoting? QuotingOf(string statement) =>
        Mode().Match(statement) is { Success: true } mode ? SqlQuoting.Of(mode.Value) : null;

    /// <summary>The text after <c>FOR EACH ROW</c>.</summary>
    public string Body() => Create[Parse().Body..];

    /// <summary>The same trigger under another name on another table. It does nothing while the table has the real one.</summary>
    public string Substitute(string name, TablePlan table)
    {
        var (named, on, body) = Parse();
        var real =
            $"TRIGGER_SCHEMA = {Sql.Text(table.Target)} AND EVENT_OBJECT_SCHEMA = {Sql.Text(table.Target)} AND EVENT_OBJECT_TABLE = {Sql.Text(table.Name)} AND TRIGGER_NAME = {Sql.Text(Name)}";
        return $"{Create[..named.Start]}{Sql.Name(name)}{Create[named.End..on.Start]}{Sql.Name(table.Staging)} FOR EACH ROW "
            + $"IF NOT EXISTS (SELECT 1 FROM information_schema.TRIGGERS WHERE {real}) THEN {Create[body..Tokens().FindLast(token => !token.Is(';')).End]}; END IF";
    }

    /// <summary>The statement that puts it right after another trigger.</summary>
    public string Following(string other)
    {
        var (_, on, body) = Parse();
        return $"{Create[..on.End]} FOR EACH ROW FOLLOWS {Sql.Name(other)} {Create[body..].TrimStart()}";
    }

    /// <summary>As a script for the stock client.</summary>
    public override string ToString() => $"{Settings};\n{CodeText.Delimited(Create)}";

    private List<SqlToken> Tokens() => [.. SqlTokenizer.Read(Create, QuotingOf(Settings) ?? SqlQuoting.Default)];

    // CREATE … TRIGGER name BEFORE INSERT ON table FOR EACH ROW [FOLLOWS other] body
    private (SqlToken Name, SqlToken Table, int Body) Parse()
    {
        var tokens = Tokens();
        var timing = tokens.FindIndex(
            tokens.FindIndex(token => token.Is("TRIGGER")) + 2,
            token => token.Is("BEFORE", "AFTER")
        );
        var row = tokens.FindIndex(timing, token => token.Is("EACH")) + 1;
        return (
            tokens[timing - 1],
            tokens[row - 3],
            tokens[tokens[row + 1].Is("FOLLOWS", "PRECEDES") ? row + 2 : row].End
        );
    }

    [GeneratedRegex("(?<=^SET SESSION sql_mode = ')[^']*", RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex Mode();
}
