using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders a plan for the terminal.</summary>
internal static class PlanText
{
    public static void Write(IAnsiConsole console, RestorePlan plan)
    {
        WriteConsequences(console, plan);
        console.Heading("Steps");
        var steps = Tables.Create("STEP", "WHAT", ">ABOUT", "TO UNDO");
        foreach (var step in plan.Steps)
        {
            steps.Row(step.Id, step.Title, About(step.EstimatedSeconds) ?? "-", step.Undo);
        }

        console.Write(steps);
    }

    /// <summary>Writes what the user confirms: what will be created and destroyed, and the decisions.</summary>
    public static void WriteConsequences(IAnsiConsole console, RestorePlan plan)
    {
        var captured = (
            plan.Etcd?.Source.CapturedAt ?? plan.MySql?.Source.CapturedAt ?? plan.Objects?.Source.CapturedAt
        )
            is { } at
            ? $", captured {HumanText.Time(at)}"
            : "";
        console.Facts([
            ("cluster", $"{plan.Inventory.Cluster}"),
            ("from", $"{ItemsText.Origin(plan.Origin, plan.Items)}{captured}"),
            .. plan.Etcd is { } held ? [Held(held.Source)] : Array.Empty<(string, string)>(),
            .. plan.MySql is { } database ? [Held(database.Source)] : Array.Empty<(string, string)>(),
            .. plan.Objects is { } objects ? Held(objects, plan.Inventory.RequiredObjects) : [],
            .. plan.MySql is { Tables: not null, Target: var server }
                ? [("into", $"{server.Server} at {server.Address}")]
                : Array.Empty<(string, string)>(),
            ("run", $"{plan.Run}"),
            ("takes", About(plan.EstimatedSeconds) ?? AtLeast(plan.LeastSeconds)),
        ]);
        if (plan.Etcd is { } etcd)
        {
            WriteMembers(console, plan.Inventory.RequiredEtcd, etcd);
        }

        if (plan.MySql is { Tables: null } mysql)
        {
            WriteSchemas(console, mysql);
        }

        console.Heading("Decisions");
        foreach (var decision in plan.Decisions)
        {
            console.MarkupLine($"[bold]{Markup.Escape(decision.What)}[/]: {Markup.Escape(decision.Value)}");
            console.MarkupLine($"  [grey]{Markup.Escape(decision.Why)}[/]");
        }
        ItemsText.Write(console, plan.Items, "can be reached");
        console.Findings(plan.Notices);
    }

    private static string? About(double? seconds) =>
        seconds is { } known ? $"about {HumanText.Duration(TimeSpan.FromSeconds(known))}" : null;

    private static string AtLeast(double seconds) =>
        seconds < 1
            ? "unknown until a similar run or drill has finished"
            : $"at least {HumanText.Duration(TimeSpan.FromSeconds(seconds))}; a full estimate needs a finished run or drill of this kind";

    private static (string, string) Held(EtcdSourceFacts source) =>
        ("holds", $"etcd revision {source.Revision}, database of {HumanText.Size(source.LargestSize)}");

    private static (string, string) Held(MySqlSourceFacts source) =>
        (
            "holds",
            $"{source.Server ?? "a dump"}, {HumanText.Count(source.Schemas.Count, "schema")}, scripts of {HumanText.Size(source.PlainSize)}"
        );

    private static IEnumerable<(string, string)> Held(ObjectsRestorePlan objects, ObjectsInventory inventory) =>
        [
            (
                "holds",
                $"{objects.Source.Objects} objects of Kubernetes {objects.Source.Server ?? "of an unknown version"}"
            ),
            (
                "into",
                $"Kubernetes {objects.Target.Version} at {objects.Target.Server}{(inventory.Context is { } context ? $", context {context}" : "")}"
            ),
        ];

    private static void WriteMembers(IAnsiConsole console, EtcdInventory inventory, EtcdRestorePlan etcd)
    {
        console.Heading("Members to be created; the old cluster must not be responding");
        var members = Tables.Create("MEMBER", "HOST", "ADDRESS", "ETCD", "DATA DIRECTORY");
        foreach (var member in inventory.Members)
        {
            members.Row(
                member.Name,
                member.Host,
                $"{member.ClientUrl.Authority}",
                etcd.Tools[member.Host].Version,
                member.DataDirectory
            );
        }

        console.Write(members);
    }

    private static void WriteSchemas(IAnsiConsole console, MySqlRestorePlan mysql)
    {
        console.Heading(
            $"Schemas to be created on {mysql.Target.Server} at {mysql.Target.Address}; stop every Rancher server first"
        );
        var schemas = Tables.Create("SCHEMA", "RESTORED AS", ">TABLES", ">ROWS", ">SCRIPTS", "IN THE WAY");
        foreach (
            var (schema, source) in mysql.Schemas.Join(mysql.Source.Schemas, x => x.Name, x => x.Name, (x, y) => (x, y))
        )
        {
            schemas.Row(
                schema.Name,
                schema.Target,
                $"{source.Tables}",
                source.Rows is { } rows ? $"{rows}" : "-",
                HumanText.Size(source.PlainSize),
                schema.Replaced is > 0 and var objects ? $"{objects} tables and views, DROPPED first" : "nothing"
            );
        }

        console.Write(schemas);
    }
}
