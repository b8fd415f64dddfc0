using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql;

/// <summary>The database's sections of plans and reports, for people.</summary>
internal static class MySqlText
{
    public static PlanLines Lines(MySqlRestorePlan plan)
    {
        var source = plan.Source;
        var target = $"{plan.Target.Server} at {plan.Target.Address}";
        var held =
            $"{source.Server ?? "a dump"}, {HumanText.Count(source.Schemas.Count, "schema")}, scripts of {HumanText.Size(source.PlainSize)}";
        var rows =
            from schema in plan.Schemas
            join captured in source.Schemas on schema.Name equals captured.Name
            select new[]
            {
                schema.Name,
                schema.Target,
                $"{captured.Tables}",
                captured.Rows is { } count ? $"{count}" : "-",
                HumanText.Size(captured.PlainSize),
                schema.Replaced is > 0 and var objects ? $"{objects} tables and views, DROPPED first" : "nothing",
            };
        string[] columns = ["SCHEMA", "RESTORED AS", ">TABLES", ">ROWS", ">SCRIPTS", "IN THE WAY"];
        var heading = $"Schemas to be created on {target}; stop every Rancher server first";
        return plan.Tables is null
            ? new([("holds", held)], source.CapturedAt, new(heading, columns, rows))
            : new([("holds", held)], source.CapturedAt) { Summary = [("into", target)] };
    }

    public static ReportLines Describe(MySqlObservation mysql) =>
        new(RestoreParts.MySql, Lines(mysql))
        {
            Checked =
            [
                mysql.Equal is { } equal
                    ? $"{equal} of {HumanText.Count(mysql.Tables, "table")} with the captured digest"
                    : $"{HumanText.Count(mysql.Rows, "row")} of {HumanText.Count(mysql.Tables, "table")} counted, not compared",
                .. mysql is { ForeignKeys: > 0, Orphans: 0 } ? ["no orphans"] : Array.Empty<string>(),
            ],
            Summary = (mysql.Discarded ?? []).Select(lost => ("discarded", $"{lost.Name}: {lost.Text}")),
        };

    private static IEnumerable<(string, string)> Lines(MySqlObservation mysql) =>
        [
            ("database", $"{string.Join(", ", mysql.Schemas)} on {mysql.Server}"),
            (
                "tables",
                $"{mysql.Tables}, {mysql.Rows} rows; "
                    + (
                        mysql.Equal is { } equal
                            ? equal == mysql.Tables
                                ? "every digest is the captured one"
                                : $"only {equal} have the captured digest"
                            : "counted, a plain dump has no digests to compare with"
                    )
            ),
            (
                "foreign keys",
                $"{mysql.ForeignKeys}, {(mysql.Orphans == 0 ? "no orphans" : $"{mysql.Orphans} ORPHANS")}"
            ),
            (
                "code",
                $"{mysql.Views} views, {mysql.Routines} routines, {mysql.Triggers} triggers, {mysql.Events} events"
            ),
            ("check table", $"{mysql.Sound} of {mysql.Tables} sound"),
            .. mysql.Replayed is { } count
                ? [("then replayed", HumanText.Count(count, "transaction"))]
                : Array.Empty<(string, string)>(),
        ];
}
