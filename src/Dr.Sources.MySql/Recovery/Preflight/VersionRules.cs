using System.Text.RegularExpressions;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Finds features in definitions that the target lacks because it is older or newer than the captured server. Pure.</summary>
internal static partial class VersionRules
{
    /// <returns>Each table name with an unsupported feature.</returns>
    public static IEnumerable<(string Name, string What)> Find(
        ServerFlavour captured,
        ServerFlavour to,
        SchemaDefinitions definitions
    ) =>
        [
            // Translate first: a feature that only has a different name is supported.
            .. from table in definitions
                .Tables.Select(text => TableText.Of(FlavourTranslation.Of(text, captured, to)))
                .OfType<TableText>()
            from what in table.Items.SelectMany(item => In(captured, to, item)).Concat(Behind(to, table.Tail))
            select (table.Name, what),
            .. from statement in definitions.Indexes
            from what in OfIndexes(to, SqlMask.Of(statement))
            select (SqlScan.Names(statement).First(), what),
        ];

    private static IEnumerable<string> In(ServerFlavour captured, ServerFlavour to, string item) =>
        TableText.IsColumn(item)
            ? OfColumns(captured, to, TableText.TypeOf(item), SqlMask.Of(item))
                .Select(what => $"{what} (column {SqlScan.Names(item).First()})")
            : OfIndexes(to, SqlMask.Of(item)).Select(what => $"{what} ({item})");

    private static IEnumerable<string> OfColumns(ServerFlavour captured, ServerFlavour to, string type, string mask)
    {
        if (!to.HasType(type, captured))
        {
            yield return $"the type {type}";
        }

        if (!to.HasDefaultExpressions && mask.Contains(" DEFAULT (", StringComparison.Ordinal))
        {
            yield return "a default that is an expression";
        }

        if (!to.HasHiddenColumns && Hidden().IsMatch(mask))
        {
            yield return "INVISIBLE";
        }
    }

    private static IEnumerable<string> OfIndexes(ServerFlavour to, string mask)
    {
        if (!to.HasIndexesOfExpressions && Index().IsMatch(mask) && Expression().IsMatch(mask))
        {
            yield return "an index of expressions";
        }

        if (!to.HasHiddenIndexes && Hidden().IsMatch(mask))
        {
            yield return "an IGNORED index";
        }
    }

    private static IEnumerable<string> Behind(ServerFlavour to, string tail) =>
        !to.HasPartitionsOfInnoDbAlone
            ? []
            : Partitioned()
                .Matches(SqlMask.Of(tail))
                .Select(match => match.Groups["engine"].Value)
                .Where(engine => engine is not ("InnoDB" or "ndbcluster"))
                .Select(engine => $"partitions of {engine}");

    private const RegexOptions Style = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
    private const int WaitTimeout = 10_000;

    [GeneratedRegex(@"^(ALTER TABLE `\.*`\s+ADD )?((UNIQUE|FULLTEXT|SPATIAL) )?(KEY|INDEX) ", Style, WaitTimeout)]
    private static partial Regex Index();

    [GeneratedRegex(@"[(,]\(", Style, WaitTimeout)]
    private static partial Regex Expression();

    // Not inside a versioned comment: a server that lacks the keyword ignores those, and SkippedClauses reports it.
    [GeneratedRegex(@"(?<!/\*!\d{5}) (INVISIBLE|IGNORED)\b", Style, WaitTimeout)]
    private static partial Regex Hidden();

    [GeneratedRegex(@" ENGINE=(?<engine>\w+)\b.*\bPARTITION BY ", Style | RegexOptions.Singleline, WaitTimeout)]
    private static partial Regex Partitioned();
}
