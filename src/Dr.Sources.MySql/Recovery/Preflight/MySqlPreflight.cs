using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Checks an inventory's database server. Changes nothing.</summary>
/// <param name="space">Used if the server's disk is not visible from this machine.</param>
internal sealed class MySqlPreflight(MySqlInventory inventory, DatabaseFreeSpace space)
{
    /// <param name="facts">What will be restored; null to check only the server.</param>
    public async Task<PreflightReport> RunAsync(
        MySqlSourceFacts? facts,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var names = facts?.Schemas.Select(schema => inventory.NameOf(schema.Name)).ToList() ?? [];
        try
        {
            var state = await new TargetSurvey(new TargetServer(inventory)).RunAsync(names, cancellationToken);
            state = state with
            {
                FreeBytes = state.FreeBytes ?? await space.FreeBytesAsync(state.Survey, cancellationToken),
            };
            var findings = TargetRules.Evaluate(state, inventory).Concat(SourceRules.Evaluate(state, inventory, facts));
            if (source is RestoreSource.FromPoint point)
            {
                var scripts = new PointScripts(point);
                var contents = await scripts.ContentsAsync(cancellationToken);
                contents = new([
                    .. contents.Schemas.Where(schema => inventory.OnlySchemas?.Contains(schema.Name) != false),
                ]);
                var selected = inventory.Tables is { } tables ? Only(tables, contents) : contents;
                findings = findings
                    .Concat(ContentsRules.Evaluate(state, selected, await scripts.SizesAsync(cancellationToken)))
                    // The server checks the definition of a single table when it is staged, before anything is dropped.
                    .Concat(
                        inventory.Tables is null
                            ? await DefinitionsAsync(state, scripts, contents, cancellationToken)
                            : []
                    );
            }

            return Report([.. findings], Measured(state));
        }
        catch (DatabaseException exception)
        {
            var silent = Finding.Of(Severity.Critical, Codes.Mysql.Unreachable, inventory.Address, exception);
            var nothing = new Dictionary<string, int>();
            return Report([silent], new MeasuredServer(inventory.Address, null, null, null, null, nothing));
        }
    }

    private static MySqlContents Only(IReadOnlyList<string> tables, MySqlContents contents) =>
        new([
            .. from schema in contents.Schemas
            let triggers = schema.Triggers.Where(trigger => tables.Contains($"{schema.Name}.{trigger.Table}")).ToList()
            let selected = schema.Tables.Where(table => tables.Contains($"{schema.Name}.{table.Name}")).ToList()
            where selected.Count > 0
            select schema with
            {
                Tables = selected,
                Triggers = triggers,
                Definers = [.. triggers.Select(trigger => trigger.Definer).OfType<string>().Distinct()],
                Sequences = [],
                Views = [],
                Routines = [],
                Events = [],
            },
        ]);

    private static async Task<IReadOnlyList<Finding>> DefinitionsAsync(
        TargetState state,
        PointScripts scripts,
        MySqlContents contents,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<Finding>();
        foreach (var schema in contents.Schemas)
        {
            var definitions = await SchemaDefinitions.ReadAsync(scripts, schema, cancellationToken);
            findings.AddRange(FlavourRules.Evaluate(state, scripts.Flavour, schema, definitions));
            findings.AddRange(CodeRules.Evaluate(state, schema.Name, definitions.Code));
        }

        return findings;
    }

    private static PreflightReport Report(IReadOnlyList<Finding> findings, MeasuredServer server) =>
        new(findings) { MySql = server, Targets = [server.Address] };

    private static MeasuredServer Measured(TargetState state) =>
        new(
            state.Endpoint,
            $"{state.Flavour}",
            state.Number("max_connections"),
            state.Number("max_allowed_packet"),
            state.FreeBytes,
            state.Existing
        );
}
