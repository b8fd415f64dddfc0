using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Sources.MySql.Schemas;

/// <summary>Parsed SHOW CREATE TABLE output, split into what the table needs at creation and what is added after the load.</summary>
internal sealed partial class TableDefinition
{
    private readonly string _shown;
    private readonly TableText _text;

    private TableDefinition(string shown, string sql, TableText text) => (_shown, Sql, _text) = (shown, sql, text);

    /// <summary>As the server gave it, without the schema's own name.</summary>
    public string Sql { get; }

    /// <summary>
    /// Excludes the AUTO_INCREMENT counter, which changes with every row, and the character sets of columns that have a collation: the
    /// collation implies them, and MySQL adds them when a table is recreated from its own output.
    /// </summary>
    public Digest Digest => DigestOf(Sql);

    /// <summary>Its columns, indexes and checks.</summary>
    public IReadOnlyList<string> Items => _text.Items;

    /// <inheritdoc cref="TableText.Columns"/>
    public IReadOnlyDictionary<string, string> Columns => field ??= _text.Columns();

    /// <summary>The digest for a table whose row format a restore had to name.</summary>
    public Digest DigestWithoutRowFormat => DigestOf(RowFormat().Replace(Sql, ""));

    /// <summary>
    /// Columns, indexes and constraints with a question mark in a string other than a comment. Servers print definitions with at most three
    /// bytes per character, so emoji and non-text bytes also appear as question marks.
    /// </summary>
    public IReadOnlyList<string> Doubtful =>
        [.. _text.Items.Where(IsDoubtful).Select(item => SqlScan.Names(item).FirstOrDefault() ?? item)];

    /// <summary>A foreign key's referential actions, for example <c> ON DELETE CASCADE</c>; empty if there are none.</summary>
    /// <remarks>The catalog reports NO ACTION or RESTRICT even if none was specified.</remarks>
    public string ActionsOf(string foreignKey)
    {
        var names = new[] { foreignKey, foreignKey.Replace("`", "``", StringComparison.Ordinal) };
        var line = ForeignKey()
            .Matches(_shown)
            .Select(match => match.Value)
            .First(text =>
                Array.Exists(
                    names,
                    name => text.Contains($"CONSTRAINT `{name}` FOREIGN KEY (", StringComparison.Ordinal)
                )
            );
        return line[(line.LastIndexOf(')') + 1)..];
    }

    /// <summary>The same with other names for the schemas that its foreign keys refer to.</summary>
    public TableDefinition ReferringTo(IReadOnlyDictionary<string, string> names) =>
        new(_shown, References.Rename(Sql, names), _text);

    /// <exception cref="FormatException">It is not a server-generated CREATE TABLE.</exception>
    public static TableDefinition Parse(string shown, string schema)
    {
        // Foreign keys are taken from the catalog: MariaDB has versions that do not quote a backtick in the name of one.
        var named = ForeignKey().Replace(shown, "");
        var sql = OwnSchema.LeaveOut(named, schema);
        var whole = sql == named ? shown : sql + string.Concat(ForeignKey().Matches(shown).Select(key => key.Value));
        return new TableDefinition(shown, whole, TableText.Parse(sql));
    }

    /// <summary>The CREATE TABLE without the indexes that are added later, and without foreign keys.</summary>
    public string Structure(IReadOnlyCollection<string> later) =>
        (_text with { Items = [.. _text.Items.Where(item => !later.Contains(item))] }).ToString();

    /// <summary>
    /// The secondary indexes that can be added after the load, in <c>ADD …</c> syntax. Excludes indexes that may cluster a table without a
    /// primary key, and those that an AUTO_INCREMENT column needs.
    /// </summary>
    public IReadOnlyList<string> LaterIndexes()
    {
        var hasPrimary = Of(ItemKind.Primary).Any();
        var counted = Of(ItemKind.Column).Where(Counts).Select(item => SqlScan.Names(item).First()).FirstOrDefault();
        var needed =
            counted is not null && !Of(ItemKind.Primary).Any(key => SqlScan.Names(key).FirstOrDefault() == counted);
        return
        [
            .. _text
                .Items.Where(item => KindOf(item) is ItemKind.Unique or ItemKind.Index or ItemKind.FullText)
                .Where(item => hasPrimary || KindOf(item) != ItemKind.Unique)
                .Where(item => !needed || !SqlScan.Names(item).Skip(1).Contains(counted)),
        ];
    }

    public static bool IsFullText(string index) => KindOf(index) == ItemKind.FullText;

    private static Digest DigestOf(string sql) =>
        Digest.Of(Encoding.UTF8.GetBytes(ImpliedCharset().Replace(Counter().Replace(sql, ""), "")));

    private IEnumerable<string> Of(ItemKind kind) => _text.Items.Where(item => KindOf(item) == kind);

    private static ItemKind KindOf(string item) =>
        TableText.IsColumn(item) ? ItemKind.Column
        : item.StartsWith("PRIMARY KEY", StringComparison.Ordinal) ? ItemKind.Primary
        : item.StartsWith("UNIQUE ", StringComparison.Ordinal) ? ItemKind.Unique
        : item.StartsWith("FULLTEXT ", StringComparison.Ordinal)
        || item.StartsWith("SPATIAL ", StringComparison.Ordinal)
        || item.StartsWith("VECTOR ", StringComparison.Ordinal)
            ? ItemKind.FullText
        : item.StartsWith("KEY ", StringComparison.Ordinal) || item.StartsWith("INDEX ", StringComparison.Ordinal)
            ? ItemKind.Index
        : ItemKind.Other;

    // U+FFFD results from invalid bytes that the server passed through.
    private static bool IsDoubtful(string item) =>
        SqlScan
            .Quoted(item)
            .Any(text =>
                item[text.Start] == '\''
                && item.AsSpan(text.Start, text.End - text.Start).IndexOfAny('?', '\ufffd') >= 0
                && !item.AsSpan(0, text.Start).EndsWith("COMMENT ", StringComparison.Ordinal)
            );

    // Outside of quotes: a comment or a default may say anything.
    private static bool Counts(string column) =>
        SqlMask.Of(column).Contains("AUTO_INCREMENT", StringComparison.Ordinal);

    // Always on its own line; a newline inside a string is escaped.
    [GeneratedRegex(@",\n  CONSTRAINT `.+` FOREIGN KEY \(.+?(?=,?\n)")]
    private static partial Regex ForeignKey();

    /// <summary>The AUTO_INCREMENT table option.</summary>
    [GeneratedRegex(@" AUTO_INCREMENT=\d+")]
    public static partial Regex Counter();

    [GeneratedRegex(@" ROW_FORMAT=\w+")]
    private static partial Regex RowFormat();

    [GeneratedRegex(@" CHARACTER SET \w+(?= COLLATE )")]
    public static partial Regex ImpliedCharset();

    private enum ItemKind
    {
        Column,
        Primary,
        Unique,
        Index,
        FullText,
        Other,
    }
}
