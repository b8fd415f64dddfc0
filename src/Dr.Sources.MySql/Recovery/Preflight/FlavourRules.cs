using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Finds features in the captured definitions that the target server lacks. Pure.</summary>
internal static partial class FlavourRules
{
    public static IEnumerable<Finding> Evaluate(
        TargetState state,
        ServerFlavour captured,
        MySqlSchemaFacts schema,
        SchemaDefinitions definitions
    ) =>
        from one in VersionRules
            .Find(captured, state.Flavour, definitions)
            .Concat(captured.IsMariaDb == state.Flavour.IsMariaDb ? [] : OfTheOther(state, schema, definitions))
            .Concat(Collations(state, definitions))
        group one.What by one.Name into found
        select new Finding(
            Severity.Critical,
            Codes.Mysql.NoEquivalent,
            $"{schema.Name}.{found.Key}",
            $"has {string.Join(", ", found.Distinct())}, for which {state.Flavour} has no equivalent",
            "restore onto a server of the captured flavour and version, or change it on the old server and capture again"
        );

    private static IEnumerable<(string Name, string What)> OfTheOther(
        TargetState state,
        MySqlSchemaFacts schema,
        SchemaDefinitions definitions
    ) => [.. Tables(state, definitions), .. Code(state, schema, definitions)];

    // A different collation would compare strings differently.
    private static IEnumerable<(string Name, string What)> Collations(
        TargetState state,
        SchemaDefinitions definitions
    ) =>
        [
            .. from table in definitions.Tables.Select(TableText.Of).OfType<TableText>()
            from column in table.Items.Where(TableText.IsColumn)
            from missing in Charsets(state, SqlMask.Of(column))
            select (table.Name, $"{missing} (column {SqlScan.Names(column).First()})"),
            .. from code in UnderCollation().Matches(definitions.Code)
            let collation = code.Groups["collation"].Value
            where !state.Collations.Contains(collation)
            select (NameOf(code), $"strings with the collation {collation}"),
        ];

    private static IEnumerable<(string Name, string What)> Tables(TargetState state, SchemaDefinitions definitions) =>
        from table in definitions.Tables.Select(TableText.Of).OfType<TableText>()
        from what in table
            .Items.Append(table.Tail)
            .SelectMany(text => Words(state, text))
            .Concat(Options(state, table.Tail))
        select (table.Name, what);

    private static IEnumerable<string> Words(TargetState state, string text) =>
        (state.Flavour.IsMariaDb ? OfMySql() : OfMariaDb()).Matches(SqlMask.Of(text)).Select(match => match.Value);

    private static IEnumerable<string> Options(TargetState state, string tail) =>
        state.Flavour.IsMariaDb
            ? []
            : OwnOption().Matches(SqlMask.Of(tail)).Select(match => tail.Substring(match.Index, match.Length).Trim());

    private static IEnumerable<string> Charsets(TargetState state, string mask) =>
        from match in Charset().Matches(mask)
        let name = match.Groups["name"].Value
        where
            !state.Collations.Contains(name)
            && !state.Collations.Any(known => known.StartsWith($"{name}_", StringComparison.OrdinalIgnoreCase))
        select match.Value;

    private static IEnumerable<(string Name, string What)> Code(
        TargetState state,
        MySqlSchemaFacts schema,
        SchemaDefinitions definitions
    )
    {
        var packages = schema.Routines.Where(routine =>
            !state.Flavour.HasPackages && routine.Kind.StartsWith("package", StringComparison.Ordinal)
        );
        var aggregates = Aggregate().Matches(state.Flavour.IsMariaDb ? "" : definitions.Code);
        return
        [
            .. packages.Select(routine => (routine.Name, $"a {routine.Kind}")),
            .. aggregates.Select(match => (NameOf(match), "an aggregate function")),
        ];
    }

    private static string NameOf(Match match) =>
        match.Groups["name"].Value.Replace("``", "`", StringComparison.Ordinal);

    private const RegexOptions Style = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
    private const int WaitTimeout = 10_000;

    [GeneratedRegex(
        @"PERIOD FOR|WITHOUT OVERLAPS|WITH(OUT)? SYSTEM VERSIONING|AS ROW (START|END)|\bnextval\(",
        Style,
        WaitTimeout
    )]
    private static partial Regex OfMariaDb();

    [GeneratedRegex(@"NOT ENFORCED", Style, WaitTimeout)]
    private static partial Regex OfMySql();

    [GeneratedRegex(@" `\.+`=('\.*'|\w+)", Style, WaitTimeout)]
    private static partial Regex OwnOption();

    [GeneratedRegex(@"(CHARACTER SET|COLLATE) (?<name>\w+)", Style, WaitTimeout)]
    private static partial Regex Charset();

    [GeneratedRegex(
        @"^CREATE (DEFINER=\S+ )?AGGREGATE FUNCTION `(?<name>([^`]|``)+)`",
        Style | RegexOptions.Multiline,
        WaitTimeout
    )]
    private static partial Regex Aggregate();

    // as CodeText writes it: the settings of one definition, then the definition
    [GeneratedRegex(
        @"^SET SESSION .*\bcollation_connection = (?<collation>\w+).*\n(DELIMITER \S+\n)?CREATE .*?\b(VIEW|FUNCTION|PROCEDURE|TRIGGER|EVENT|PACKAGE|BODY) [`""](?<name>([^`""]|``)+)",
        Style | RegexOptions.Multiline,
        WaitTimeout
    )]
    private static partial Regex UnderCollation();
}
