using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Checks that a server supports the engines, collations and sequences in the captured definitions. Pure.</summary>
internal static class ContentsRules
{
    /// <param name="sizes">Plain bytes of each artifact.</param>
    public static IEnumerable<Finding> Evaluate(
        TargetState state,
        MySqlContents contents,
        IReadOnlyDictionary<ArtifactName, long> sizes
    ) =>
        contents.Schemas.SelectMany(schema =>
            Engines(state, schema)
                .Concat(Unreplicated(state, schema))
                .Concat(WriteSets(state, schema, sizes))
                .Concat(Sequences(state, schema))
                .Concat(Collations(state, schema))
                .Concat(DefinerRules.Evaluate(state, schema))
                .Concat(HasFunctions(schema) ? FunctionCreators(state, schema.Name) : [])
                .Concat(Events(state, schema))
        );

    // Depending on its sql_mode, a server silently substitutes another engine for a missing one.
    private static IEnumerable<Finding> Engines(TargetState state, MySqlSchemaFacts schema) =>
        schema
            .Tables.GroupBy(table => table.Engine, StringComparer.OrdinalIgnoreCase)
            .Where(group => !state.Engines.Contains(group.Key))
            .Select(group => new Finding(
                Severity.Critical,
                Codes.Mysql.EngineMissing,
                schema.Name,
                $"{group.Count()} tables use {group.Key} (for example {group.First().Name}), which this server does not have",
                "install the engine, or restore onto a server of the captured flavour"
            ));

    // The rows would exist only on the target node.
    private static IEnumerable<Finding> Unreplicated(TargetState state, MySqlSchemaFacts schema)
    {
        var tables = schema.Tables.Where(table => !table.Transactional).Select(table => table.Name).ToList();
        if (state.Survey.Galera is not null && tables.Count > 0)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.GaleraUnreplicated,
                schema.Name,
                $"{tables.Count} tables do not use InnoDB (for example {tables[0]}), and Galera does not replicate their rows",
                "after the restore: ALTER TABLE … ENGINE = InnoDB, on this node"
            );
        }
    }

    // An artifact is one transaction, and Galera rejects it only after all of it is loaded.
    private static IEnumerable<Finding> WriteSets(
        TargetState state,
        MySqlSchemaFacts schema,
        IReadOnlyDictionary<ArtifactName, long> sizes
    )
    {
        var isInFragments = state.Number("wsrep_trx_fragment_size") > 0;
        if (state.Survey.Galera is null || isInFragments || state.Number("wsrep_max_ws_size") is not { } most)
        {
            return [];
        }

        var replicated = schema.Tables.Where(table => table.Transactional).Select(table => table.Name).ToHashSet();
        return schema
            .Data.Where(data => sizes[data.Name] > most && replicated.Contains(data.Parts[0].Table))
            .Select(data => new Finding(
                Severity.Warning,
                Codes.Mysql.GaleraWriteSet,
                $"{schema.Name}.{data.Parts[0].Table}",
                $"is loaded in one transaction of about {HumanText.Size(sizes[data.Name])}, and Galera refuses those above {HumanText.Size(most)} (wsrep_max_ws_size)",
                "SET GLOBAL wsrep_trx_fragment_size = 67108864 for the duration of the restore (MariaDB 10.4 or later), or restore onto a server without Galera"
            ));
    }

    private static IEnumerable<Finding> Sequences(TargetState state, MySqlSchemaFacts schema)
    {
        if (schema.Sequences.Count > 0 && !state.Flavour.HasSequences)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.SequenceMissing,
                schema.Name,
                $"has {schema.Sequences.Count} sequences (for example {schema.Sequences[0].Name}), which {state.Flavour} does not have",
                "restore onto MariaDB 10.3 or later"
            );
        }
    }

    private static IEnumerable<Finding> Collations(TargetState state, MySqlSchemaFacts schema) =>
        schema
            .Tables.Select(table => table.Collation)
            .Append(schema.Collation)
            .Where(collation => collation.Length > 0 && !state.Collations.Contains(collation))
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .Select(collation => new Finding(
                Severity.Critical,
                Codes.Mysql.CollationMissing,
                schema.Name,
                $"the collation {collation} is unknown to {state.Flavour}",
                "restore onto a server of the captured flavour and version, or a newer one"
            ));

    /// <param name="owner">The schema or change that has functions or triggers.</param>
    public static IEnumerable<Finding> FunctionCreators(TargetState state, string owner)
    {
        if (
            state.IsOn("log_bin") == true
            && state.IsOn("log_bin_trust_function_creators") == false
            && !state.Survey.Grants.HasGlobal("SUPER")
        )
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.FunctionCreators,
                state.Endpoint,
                $"{owner} has functions or triggers, and creating them requires SUPER while the binary log is on",
                "SET GLOBAL log_bin_trust_function_creators = ON for the duration of the restore"
            );
        }
    }

    private static bool HasFunctions(MySqlSchemaFacts schema) =>
        schema.Routines.Any(routine => routine.Kind == "function") || schema.Triggers.Count > 0;

    private static IEnumerable<Finding> Events(TargetState state, MySqlSchemaFacts schema)
    {
        if (schema.Events.Any(item => item.Enabled == true) && state.IsOn("event_scheduler") == false)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.EventScheduler,
                state.Endpoint,
                $"{schema.Name} has enabled events, and event_scheduler is off",
                "SET GLOBAL event_scheduler = ON when the restored database goes into service"
            );
        }
    }
}
