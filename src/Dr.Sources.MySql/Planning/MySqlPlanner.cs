using System.Globalization;
using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Recovery;

namespace Dr.Sources.MySql.Planning;

/// <summary>Plans the database restore. Pure.</summary>
public static class MySqlPlanner
{
    /// <param name="plan">Its origin determines whether a point or a plain dump is restored.</param>
    /// <exception cref="DrException">A schema exists and may not be replaced, or two would get the same name.</exception>
    public static RestorePlan Add(
        RestorePlan plan,
        MySqlSourceFacts source,
        MySqlTargetFacts target,
        bool hasChanges = false
    )
    {
        var inventory = plan.Inventory.RequiredMySql;
        RefuseRealAgents(plan);
        var schemas = source
            .Schemas.Select(schema => Plan(schema, inventory, target))
            .OrderBy(schema => schema.Name, StringComparer.Ordinal)
            .ToList();
        RefuseEqualNames(schemas);
        var mysql = new MySqlRestorePlan(source, target, schemas);
        var fromPoint = plan.Origin.Point is not null;
        var steps = fromPoint ? MySqlSteps.ForPoint(mysql, plan.Run, hasChanges) : MySqlSteps.ForDump(mysql, plan.Run);
        IEnumerable<Decision> how = fromPoint
            ? Loading(inventory, source).Select(decision => decision.AsDetail())
            : Replaying(source, schemas);
        return plan.With(
            [.. schemas.Select(schema => Place(schema).AsDetail(schema.Replaced is null or 0)), .. how],
            steps
        ) with
        {
            MySql = mysql,
        };
    }

    /// <summary>The facts of the schemas that the user has named.</summary>
    /// <exception cref="DrException">The source lacks one (<see cref="ErrorCode.Usage"/>).</exception>
    public static MySqlSourceFacts Select(MySqlSourceFacts source, MySqlInventory inventory, RestoreOrigin origin) =>
        inventory.OnlySchemas is not { } names ? source
        : names.Except(source.Schemas.Select(schema => schema.Name)).FirstOrDefault() is { } unknown
            ? throw new DrException(
                ErrorCode.Usage,
                $"point {origin} lacks the schema {unknown}",
                $"it has {string.Join(", ", source.Schemas.Select(schema => schema.Name))}"
            )
        : source with { Schemas = [.. source.Schemas.Where(schema => names.Contains(schema.Name))] };

    /// <summary>The hint for a target schema that is not empty. Servers cannot rename a schema.</summary>
    /// <param name="schema">The captured name.</param>
    /// <param name="taken">The target name.</param>
    public static string InTheWay(string schema, string taken) =>
        $"if {taken} is intact, it may be newer than the point: to keep it, remove `mysql` from the inventory; otherwise restore under another "
        + $"name with mysql.schemas: {{{schema}: {taken}_restored}} and point Rancher to that one, or set mysql.overwrite: replace to drop it";

    private static SchemaPlan Plan(SourceSchema schema, MySqlInventory inventory, MySqlTargetFacts target)
    {
        var name = inventory.NameOf(schema.Name);
        int? existing = target.Existing.TryGetValue(name, out var objects) ? objects : null;
        return existing is null or 0 || inventory.Overwrite == OverwriteMode.Replace
            ? new SchemaPlan(schema.Name, name, existing)
            : throw new DrException(
                ErrorCode.Failed,
                $"will not restore into {name} on {target.Address}: it holds {existing} tables and views already",
                inventory.OnlySchemas is null
                    ? InTheWay(schema.Name, name)
                    : $"restore single tables as mysql:{schema.Name}.TABLE, or the schema beside it with `--as {name}_restored`"
            );
    }

    // A rehearsal Rancher that gives agents the captured address would act on the production hosts.
    private static void RefuseRealAgents(RestorePlan plan)
    {
        if (plan is { Kind.IsIsolated: true, Inventory.RequiredMySql.HostRegistrationUrl: null })
        {
            throw new DrException(
                ErrorCode.Usage,
                "a rehearsal with the database would give Rancher's agents the address of the real Rancher",
                "set mysql.hostRegistrationUrl in the inventory to the address of the rehearsal's Rancher"
            );
        }
    }

    private static void RefuseEqualNames(List<SchemaPlan> schemas)
    {
        if (schemas.GroupBy(schema => schema.Target).FirstOrDefault(group => group.Count() > 1) is { } twice)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{string.Join(" and ", twice.Select(schema => schema.Name))} would both be restored as {twice.Key}",
                "give each a different name under mysql.schemas in the inventory"
            );
        }
    }

    private static Decision Place(SchemaPlan schema) =>
        new(
            $"schema {schema.Name}",
            schema.Name == schema.Target ? "under its own name" : $"restored as {schema.Target}",
            schema.Replaced switch
            {
                null => "there is none of that name on the server",
                0 => "the one on the server is empty",
                { } objects =>
                    $"mysql.overwrite is replace: its {objects} tables and views are DROPPED first, and the run keeps a dump of the tables",
            }
        );

    private static IEnumerable<Decision> Loading(MySqlInventory inventory, MySqlSourceFacts source) =>
        [
            new(
                "load",
                $"{inventory.Connections} connections, one transaction for each artifact",
                "rows and their journal entry are committed together, after the artifact's digest is verified"
            ),
            new(
                "secondary indexes, foreign keys, triggers",
                "after the rows",
                "building an index once is faster than row by row, and triggers must not fire during the load"
            ),
            new("events", "last", "none may fire before the restored rows are verified"),
            new(
                "space",
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"about {HumanText.Capacity(2 * source.PlainSize)} on the server"
                ),
                $"twice the scripts of {HumanText.Capacity(source.PlainSize)}: rows, indexes, the change log"
            ),
        ];

    private static IEnumerable<Decision> Replaying(MySqlSourceFacts source, List<SchemaPlan> schemas)
    {
        yield return new(
            "load",
            "one connection, the statements of the dump in their order",
            "a plain dump creates objects in its own order and has no digests: rows are counted, not compared"
        );
        if (schemas.Exists(schema => schema.Replaced > 0))
        {
            yield return new(
                "trial load",
                "the whole dump, into temporary schemas",
                "nothing is dropped until the server has accepted every statement; this doubles the time"
            );
        }

        if (source.MayBeTruncated)
        {
            yield return new(
                "completeness",
                "CANNOT BE CHECKED",
                "the dump has no end marker, so a truncated file looks like a complete one; the run ends with exit code 3"
            );
        }
    }
}
