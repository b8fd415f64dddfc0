using Dr.Findings;
using Dr.Manifests;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Capture;

/// <summary>Findings about a schema, and what is left out of its dump. Pure.</summary>
internal static class ModelFindings
{
    public static IEnumerable<Finding> Of(SchemaModel schema, long chunkSize) =>
        [
            .. schema.UnfinishedRun is { } run ? new[] { Unfinished(schema.Name, run) } : [],
            .. schema.Tables.Count + schema.Views.Count + schema.Routines.Count == 0 ? new[] { Empty(schema) } : [],
            .. schema
                .Tables.Where(table => table is { HoldsRows: true, Transactional: false })
                .Select(table => Locked(schema, table)),
            .. schema
                .Tables.Where(table => table is { HoldsRows: true, Key: null } && table.DataLength > chunkSize)
                .Select(table => Uncut(schema, table)),
            .. Doubtful(schema),
            .. schema.Views.Where(view => view.Broken is not null).Select(view => Broken(schema, view)),
            .. schema.Events.Where(item => item.IsRunElsewhere).Select(item => RunElsewhere(schema, item)),
        ];

    /// <summary>Findings that are known only after the rows are read.</summary>
    public static IEnumerable<Finding> Of(MySqlContents contents) =>
        [
            .. contents.Schemas.SelectMany(Unkept),
            .. contents.Schemas.Where(schema => schema.Liquibase is { Locked: true }).Select(HalfChanged),
        ];

    /// <summary>The finding for a schema with an unfinished restore.</summary>
    /// <param name="run">See <see cref="SchemaModel.UnfinishedRun"/>.</param>
    public static Finding Unfinished(string schema, string run)
    {
        var drop = $"check what is missing, then DROP TABLE {Sql.Name(schema, JournalTable.Name)}";
        return new Finding(
            Severity.Warning,
            Codes.Mysql.RestoreUnfinished,
            Sql.Name(schema),
            $"{run} started a restore into it and has not finished: rows, indexes, foreign keys, code or events may be missing, so no point is proven until it ends",
            run == JournalTable.Unnamed
                ? drop
                : $"if the schema has not been used since, run `dr-restore resume {run}`; if Rancher uses it, {drop}"
        );
    }

    public static IEnumerable<LeftOut> LeftOut(SchemaModel schema) =>
        [
            .. schema
                .Views.Where(view => view.Broken is not null)
                .Select(view => new LeftOut(
                    $"view {Sql.Name(schema.Name, view.Name)}",
                    "what it reads is gone, so no server would create it; its text is in 80-code.sql as a comment"
                )),
            .. schema
                .Tables.Where(table => table.KeepsHistory)
                .Select(table => new LeftOut(
                    $"history of {Sql.Name(schema.Name, table.Name)}",
                    "of a system-versioned table only the current rows are captured"
                )),
            .. schema
                .Tables.Where(table => !table.HoldsRows)
                .Select(table => new LeftOut(
                    $"rows of {Sql.Name(schema.Name, table.Name)}",
                    $"a table of {table.Engine} shows what another one holds: its definition is captured"
                )),
        ];

    private static Finding Empty(SchemaModel schema) =>
        new(
            Severity.Warning,
            Codes.Mysql.SchemaEmpty,
            Sql.Name(schema.Name),
            "is empty, so there was nothing to capture",
            "make sure that this is the server and the schema that Rancher uses (mysql.host, mysql.schemas)"
        );

    private static Finding Locked(SchemaModel schema, TableModel table) =>
        new(
            Severity.Notice,
            Codes.Mysql.NotTransactional,
            Sql.Name(schema.Name, table.Name),
            $"is {table.Engine}, which is not transactional: writes to it were blocked until it was captured",
            "convert it: ALTER TABLE … ENGINE = InnoDB"
        );

    private static Finding Uncut(SchemaModel schema, TableModel table) =>
        new(
            Severity.Notice,
            Codes.Mysql.NoKey,
            Sql.Name(schema.Name, table.Name),
            $"has no key to split its {table.DataLength >> 20} MiB by, so one connection reads all of it",
            "add a numeric, text or binary primary key"
        );

    // Not a warning: most question marks are real ones, and the finding cannot be silenced.
    private static IEnumerable<Finding> Doubtful(SchemaModel schema) =>
        from table in schema.Tables
        let names = table.Definition.Doubtful
        where names.Count > 0
        select new Finding(
            Severity.Notice,
            Codes.Mysql.DefinitionDoubtful,
            Sql.Name(schema.Name, table.Name),
            $"has a question mark in the definition of {Sql.Names(names)}; the server also prints one for emoji and non-text bytes, "
                + "which would be restored as question marks",
            "check the default value in a row (SELECT HEX(…) gives 3F for a question mark); fix any other value with ALTER TABLE after a restore"
        );

    private static Finding Broken(SchemaModel schema, StoredObject view) =>
        new(
            Severity.Notice,
            Codes.Mysql.ViewBroken,
            Sql.Name(schema.Name, view.Name),
            $"cannot be created on any server: {view.Broken}",
            "drop the view, or recreate the objects that it reads"
        );

    // A replica does not record whether a replicated event was enabled.
    private static Finding RunElsewhere(SchemaModel schema, StoredObject item) =>
        new(
            Severity.Notice,
            Codes.Mysql.EventState,
            Sql.Name(schema.Name, item.Name),
            "is an event that runs on another server, and this server does not show whether it is enabled there: a restore enables it",
            "if it is disabled on purpose, run ALTER EVENT … DISABLE after a restore"
        );

    private static IEnumerable<Finding> Unkept(MySqlSchemaFacts schema) =>
        from part in schema.Data.SelectMany(data => data.Parts)
        from column in part.Unkept ?? []
        group column.Rows by (part.Table, column.Column) into rows
        select new Finding(
            Severity.Warning,
            Codes.Mysql.JsonTypes,
            Sql.Name(schema.Name, rows.Key.Table),
            $"{rows.Sum()} documents in {Sql.Name(rows.Key.Column)} contain values that no statement can recreate: they are restored as "
                + "strings or as different numbers, and a restore will report that the rows differ",
            "docs/reference/mysql.md lists these values; store them as strings, or in a column outside the documents"
        );

    private static Finding HalfChanged(MySqlSchemaFacts schema) =>
        new(
            Severity.Warning,
            Codes.Mysql.LiquibaseLocked,
            Sql.Name(schema.Name),
            $"Liquibase held its lock during the snapshot ({schema.Liquibase!.LockedBy}): the schema may be partly migrated",
            "back up again when the migration has finished; release a stale lock with `liquibase releaseLocks`"
        );
}
