using System.Text;
using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Writes one table with the stock dump program, and corrects what the server prints inexactly.</summary>
/// <param name="table">A row of <see cref="TableInspection.Tables"/>.</param>
/// <param name="client">The command of the client, with its login.</param>
/// <param name="program">The same for the dump program.</param>
internal sealed partial class MySqlDump(TableDump dump, string[] table, string[] client, string[] program)
{
    private const string Literal = @"'(?:[^'\\]|''|\\.)*'";
    private const string Members = $@"(?:enum|set)\((?<member>{Literal})(?:,(?<member>{Literal}))*\)";

    // Without DROP TABLE, loading the output never destroys a table.
    private static readonly string[] s_options =
    [
        "--skip-add-drop-table",
        "--skip-lock-tables",
        "--no-tablespaces",
        "--hex-blob",
    ];

    private string Name => TableInspection.NameOf(table);

    public async Task WriteAsync()
    {
        if (table is [_, _, "MEMORY", _])
        {
            dump.Warn("may lack rows: no backup has those of an in-memory table");
        }
        else if (table is [.., "SYSTEM VERSIONED"])
        {
            dump.Warn("may lack rows: the dump does not have its history; `dr-restore sql` can query that");
        }

        // A binary default is printed as it is, so each character here is one byte.
        var definition = Encoding.Latin1.GetString(await dump.ReadAsync(Dump("--no-data", "--skip-triggers")));

        // The server prints a definition in utf8mb3, with a question mark for each other character.
        const string MayBeReplaced = """
            data_type IN ('enum', 'set', 'char', 'varchar') AND character_set_name NOT IN ('ascii', 'latin1', 'utf8', 'utf8mb3')
            AND LOCATE('?', CONCAT_WS('', column_type, column_default))
            """;
        foreach (var column in await ListColumnsAsync(MayBeReplaced))
        {
            definition = await CorrectAsync(definition, column);
        }

        await dump.WriteAsync(Encoding.Latin1.GetBytes(definition));

        // It prints only six digits of a FLOAT. The copy gets DOUBLE in its place.
        if (
            await ListColumnsAsync("data_type = 'float' AND numeric_scale IS NULL AND extra NOT LIKE '% GENERATED%'")
            is [_, ..] floats
        )
        {
            var changes = string.Join(", ", floats.Select(column => $"MODIFY {column} DOUBLE"));
            await QueryAsync($"/*M!100304 SET system_versioning_alter_history = KEEP */; ALTER TABLE {Name} {changes}");
        }

        await dump.RunAsync(Dump("--no-create-info", "--complete-insert"));
    }

    private static string Hex(string text) => $"X'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'";

    private async Task<string> CorrectAsync(string definition, string column)
    {
        var start = $"\n  {Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(column))} ";
        var index = definition.IndexOf(start, StringComparison.Ordinal);
        var line = index < 0 ? Match.Empty : Column().Match(definition, index + start.Length);
        if (!line.Success)
        {
            dump.Warn($"may have a question mark in place of another character in the definition of {column}");
            return definition;
        }

        // The last is replaced first, so that the positions of the others stay valid.
        if (line.Groups["default"] is { Success: true } value)
        {
            definition = Replace(definition, value, (await StoreAsync(column, ["DEFAULT"]))[0]);
        }

        var members = line.Groups["member"].Captures;
        var isSet = line.Value.StartsWith("set", StringComparison.Ordinal);
        var numbers = Enumerable.Range(0, members.Count).Select(member => isSet ? $"1 << {member}" : $"{member + 1}");
        var stored = members.Count == 0 ? [] : await StoreAsync(column, numbers);
        return members
            .Zip(stored)
            .Reverse()
            .Aggregate(definition, (text, pair) => Replace(text, pair.First, pair.Second));

        static string Replace(string text, System.Text.RegularExpressions.Capture printed, string hex) =>
            printed.Value.Contains('?')
                ? $"{text[..printed.Index]}X'{hex}'{text[(printed.Index + printed.Length)..]}"
                : text;
    }

    /// <returns>In hex: what a column of the same type makes of each value.</returns>
    private Task<string[]> StoreAsync(string column, IEnumerable<string> values)
    {
        var copy = $"{TableInspection.Quote(table[0])}.dr_values";
        return QueryAsync(
            $"""
            CREATE TEMPORARY TABLE {copy} ENGINE = MyISAM SELECT {column} FROM {Name} LIMIT 0;
            INSERT INTO {copy} ({column}) VALUES ({string.Join("), (", values)});
            SELECT HEX({column}) FROM {copy}
            """
        );
    }

    /// <returns>Their quoted names.</returns>
    private async Task<List<string>> ListColumnsAsync(string condition)
    {
        var names = await QueryAsync(
            $"""
            SELECT HEX(column_name) FROM information_schema.columns
            WHERE BINARY table_schema = {Hex(table[0])} AND BINARY table_name = {Hex(table[1])} AND {condition}
            """
        );
        return [.. names.Select(hex => TableInspection.Quote(Encoding.UTF8.GetString(Convert.FromHexString(hex))))];
    }

    private async Task<string[]> QueryAsync(string statements)
    {
        var output = await dump.ReadAsync([
            .. client,
            "--batch",
            "--skip-column-names",
            $"--execute=SET sql_mode = '', foreign_key_checks = 0; {statements}",
        ]);
        return Encoding.ASCII.GetString(output).Split('\n')[..^1];
    }

    private string[] Dump(params string[] options) => [.. program, .. s_options, .. options, "--", .. table[..2]];

    [GeneratedRegex(
        $@"\G(?:{Members}|(?:var)?char\(\d+\))(?:[^'\n]* DEFAULT (?<default>{Literal}))?",
        RegexOptions.Singleline
    )]
    private static partial Regex Column();
}
