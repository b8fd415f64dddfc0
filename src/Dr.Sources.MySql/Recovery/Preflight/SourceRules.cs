using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Checks that a server can take this particular database. Pure.</summary>
internal static class SourceRules
{
    private static readonly string[] s_rights =
    [
        "SELECT",
        "INSERT",
        "UPDATE",
        "DELETE",
        "CREATE",
        "DROP",
        "ALTER",
        "INDEX",
        "REFERENCES",
        "LOCK TABLES",
        "CREATE VIEW",
        "SHOW VIEW",
        "CREATE ROUTINE",
        "ALTER ROUTINE",
        "TRIGGER",
        "EVENT",
    ];

    public static IEnumerable<Finding> Evaluate(
        TargetState state,
        MySqlInventory inventory,
        MySqlSourceFacts? source
    ) =>
        source is null
            ? []
            :
            [
                .. source.Schemas.SelectMany(schema => InTheWay(state, inventory, schema.Name)),
                .. source.Schemas.SelectMany(schema => Rights(state, inventory.NameOf(schema.Name))),
                .. Space(state, inventory, source),
                .. Packet(state, source),
                .. Case(state, source),
            ];

    private static IEnumerable<Finding> InTheWay(TargetState state, MySqlInventory inventory, string schema)
    {
        var name = inventory.NameOf(schema);
        if (inventory.Tables is null && state.Existing.GetValueOrDefault(name) is > 0 and var objects)
        {
            yield return inventory.Overwrite == OverwriteMode.Replace
                ? new Finding(
                    Severity.Warning,
                    Codes.Mysql.SchemaReplaced,
                    name,
                    $"holds {objects} objects, and mysql.overwrite is replace: a run drops them all"
                )
                : new Finding(
                    Severity.Critical,
                    Codes.Mysql.SchemaInUse,
                    name,
                    $"holds {objects} objects already; a restore goes into an empty schema only",
                    MySqlPlanner.InTheWay(schema, name)
                );
        }
    }

    private static IEnumerable<Finding> Rights(TargetState state, string schema)
    {
        var missing = s_rights.Where(right => !state.Survey.Grants.Has(schema, right)).ToList();
        if (missing.Count > 0)
        {
            yield return new Finding(
                state.HasRoles ? Severity.Warning : Severity.Critical,
                Codes.Mysql.Privileges,
                state.Account,
                $"may not {string.Join(", ", missing)} on {schema}{(state.HasRoles ? ", unless a role allows it" : "")}",
                $"GRANT ALL PRIVILEGES ON `{schema}`.* TO that account, or restore with another one"
            );
        }
    }

    private static IEnumerable<Finding> Space(TargetState state, MySqlInventory inventory, MySqlSourceFacts source)
    {
        var wanted = 2 * source.PlainSize;
        // The run frees space by dropping schemas first, and servers do not report a schema's exact size on disk.
        var drops =
            inventory is { Overwrite: OverwriteMode.Replace, Tables: null }
            && state.Existing.Values.Any(objects => objects > 0);
        if (state.FreeBytes is null)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.RoomUnknown,
                state.Endpoint,
                $"its free space is not visible from this machine; the restore needs {HumanText.Size(wanted)}, twice the size of the scripts",
                $"on the server: df -h {state.Survey["datadir"]}; or add its machine to the inventory's hosts, with the role database"
            );
        }

        if (state.FreeBytes < wanted)
        {
            yield return new Finding(
                state.FreeBytes < source.PlainSize && !drops ? Severity.Critical : Severity.Warning,
                Codes.Mysql.NoRoom,
                state.Endpoint,
                $"{HumanText.Size(state.FreeBytes.Value)} are free in {state.Survey["datadir"]}{(drops ? ", not counting what the run drops" : "")}; the restore needs {HumanText.Size(wanted)}, twice the size of the scripts",
                "free space there, or restore onto a server with more"
            );
        }
    }

    private static IEnumerable<Finding> Packet(TargetState state, MySqlSourceFacts source)
    {
        if (state.Number("max_allowed_packet") is { } most && most < source.LargestStatement)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.PacketTooSmall,
                state.Endpoint,
                $"max_allowed_packet is {HumanText.Size(most)}; the largest statement has {HumanText.Size(source.LargestStatement.Value)}",
                $"SET GLOBAL max_allowed_packet = {((source.LargestStatement.Value >> 20) + 1) << 20}, and the same in the server's configuration"
            );
        }
    }

    private static IEnumerable<Finding> Case(TargetState state, MySqlSourceFacts source)
    {
        var here = state.Number("lower_case_table_names");
        var there = source.LowerCaseTableNames;
        if (there is not null && here is not null && here != there)
        {
            yield return new Finding(
                there == 0 ? Severity.Critical : Severity.Warning,
                Codes.Mysql.TableNameCase,
                state.Endpoint,
                $"lower_case_table_names is {here}; it was {there} on the captured server, so table names would change",
                $"use a server that was initialised with lower_case_table_names = {there}"
            );
        }
    }
}
