using System.Text;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Schemas;

/// <summary>80-code.sql and 90-events.sql. Pure.</summary>
internal static class CodeText
{
    private static readonly string[] s_delimiters = [";;", "//", "$$", "%%", "@@"];

    /// <summary>Routines, views and triggers in dependency order; null if there are none.</summary>
    public static string? Code(SchemaModel schema)
    {
        var views = ViewOrder.Of(schema.Views);
        var text = new StringBuilder();
        schema.Routines.ToList().ForEach(routine => AddBody(text, routine, schema.Collation));
        views.StandIns.ToList().ForEach(view => AddStandIn(text, view));
        views.Views.ToList().ForEach(view => AddView(text, view));
        views.Broken.ToList().ForEach(view => AddBroken(text, view));
        schema.Triggers.ToList().ForEach(trigger => AddBody(text, trigger, schema.Collation));
        return text.Length == 0 ? null : SessionHeader.OfText(schema.Name) + text;
    }

    /// <summary>Null if there are none.</summary>
    public static string? Events(SchemaModel schema)
    {
        var text = new StringBuilder();
        schema.Events.ToList().ForEach(item => AddBody(text, item, schema.Collation));
        return text.Length == 0 ? null : SessionHeader.OfText(schema.Name) + text;
    }

    /// <summary>A statement that has a body, between DELIMITER lines.</summary>
    public static string Delimited(string sql)
    {
        var delimiter = DelimiterOutside(sql);
        // The newline is needed because a body may end with a comment, which would hide the delimiter.
        return $"DELIMITER {delimiter}\n{sql}\n{delimiter}\nDELIMITER ;\n";
    }

    private static void AddBody(StringBuilder text, StoredObject item, string schemaCollation)
    {
        var moved = item.SchemaCollation is { } collation && collation != schemaCollation ? collation : null;
        if (moved is not null)
        {
            text.Append($"ALTER DATABASE COLLATE = {moved};\n");
        }

        AddSettings(text, item);
        text.Append(Delimited(item.Sql));
        if (moved is not null)
        {
            text.Append($"ALTER DATABASE COLLATE = {schemaCollation};\n");
        }
    }

    private static void AddView(StringBuilder text, StoredObject view)
    {
        AddSettings(text, view);
        text.Append("CREATE OR REPLACE").Append(view.Sql["CREATE".Length..]).Append(";\n");
    }

    private static void AddStandIn(StringBuilder text, StoredObject view) =>
        text.Append($"CREATE VIEW {Sql.Name(view.Name)} AS SELECT ")
            .AppendJoin(", ", view.Columns.Select(column => $"1 AS {Sql.Name(column)}"))
            .Append(";\n");

    // As a comment: no server would create it, and it must not be lost.
    private static void AddBroken(StringBuilder text, StoredObject view) =>
        text.AppendJoin("", $"broken: {view.Broken}\n{view.Sql}".Split('\n').Select(line => $"-- {line}\n"));

    private static void AddSettings(StringBuilder text, StoredObject item) => text.Append($"{Settings(item)};\n");

    /// <summary>The statement that sets what it was created under.</summary>
    public static string Settings(StoredObject item)
    {
        var text = new StringBuilder($"SET SESSION sql_mode = '{item.SqlMode ?? SessionHeader.SqlMode}'");
        if (item.CharacterSet is { } characterSet)
        {
            text.Append($", character_set_client = {ClientCharacterSet(characterSet, item.Sql)}");
            text.Append($", collation_connection = {item.Collation}");
        }

        return text.Append(item.TimeZone is { } zone ? $", time_zone = {Sql.Quoted(zone)}" : "").ToString();
    }

    // The file is UTF-8, so the original character set can be declared only if the bytes are the same in both.
    private static string ClientCharacterSet(string original, string sql) =>
        original.StartsWith("utf8", StringComparison.Ordinal) || Ascii.IsValid(sql) ? original : "utf8mb4";

    private static string DelimiterOutside(string sql) =>
        s_delimiters
            .Concat(Enumerable.Range(1, int.MaxValue).Select(number => $";;{number};;"))
            .First(delimiter => !sql.Contains(delimiter, StringComparison.Ordinal) && !sql.EndsWith(delimiter[0]));
}
