using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>
/// Restores single tables of a point. Each is loaded and verified under a temporary name before it replaces the existing one, so that a
/// damaged point destroys nothing.
/// </summary>
internal sealed class TableRestore(MySqlInventory inventory, RestoreSource.FromPoint source)
{
    private readonly TargetServer _server = new(inventory);
    private readonly PointScripts _scripts = new(source);

    /// <exception cref="DrException">The source is not a point (<see cref="ErrorCode.Usage"/>).</exception>
    public static TableRestore Of(MySqlInventory inventory, RestoreSource source) =>
        new(
            inventory,
            source as RestoreSource.FromPoint
                ?? throw new DrException(
                    ErrorCode.Usage,
                    "--table restores tables of a point, not of a file",
                    "give a POINT instead of --from-file"
                )
        );

    /// <summary>The facts of the selected tables only.</summary>
    /// <exception cref="DrException">The point has no table of one of the names (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<MySqlSourceFacts> FactsAsync(CancellationToken cancellationToken)
    {
        var whole = await RecordedDatabase.FactsAsync(source, cancellationToken);
        var sizes = await _scripts.SizesAsync(cancellationToken);
        var schemas =
            from one in await SelectAsync(cancellationToken)
            group one.Table by one.Schema into tables
            select new SourceSchema(
                tables.Key.Name,
                tables
                    .SelectMany(table => TableScript.DataOf(tables.Key, table.Name))
                    .Distinct()
                    .Sum(data => sizes[data.Name]),
                tables.Count(),
                tables.Sum(table => table.Content.Rows)
            );
        return whole with { Schemas = [.. schemas], CapturedAt = source.Base?.CapturedAt ?? whole.CapturedAt };
    }

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        MySqlSourceFacts facts,
        MySqlTargetFacts target,
        CancellationToken cancellationToken
    )
    {
        await using var session = await _server.OpenAsync(cancellationToken);
        var tables = new List<TablePlan>();
        foreach (var (schema, table) in await SelectAsync(cancellationToken))
        {
            var into = inventory.NameOf(schema.Name);
            var staging = $"{TablePlan.StagingPrefix}{$"{plan.Run}"[^6..]}_{tables.Count + 1}";
            var exists = await ExistsAsync(session, into, table.Name, cancellationToken);
            tables.Add(
                new TablePlan(schema.Name, table.Name, into, staging, exists)
                {
                    Counter = exists
                        ? await TableCounter.ReadAsync(session, into, table.Name, cancellationToken)
                        : null,
                }
            );
        }

        plan = TablePlanner.Add(plan, facts, target, tables);
        var copies = await TableCopy.ReadAsync(_scripts, plan.RequiredMySql.Tables!, cancellationToken);
        var live = await LiveSchemas.ReadAsync(session, copies, inventory, cancellationToken);
        var relations = TableRelations.Of(copies, live, inventory, _scripts.Flavour == session.Flavour);
        return plan.With(
            [
                .. relations.Findings.Select(finding => new Decision(
                    finding.Subject,
                    finding.Message,
                    finding.Hint.Length > 0 ? finding.Hint : "so that the clone cannot change the original"
                )),
                .. from table in relations.Tables
                let keys = CascadeCheck.KeysOf(table, relations, live)
                where keys.Count > 0 && table.Exists
                select new Decision(
                    $"cascades of {table}",
                    $"NOT restored: {CascadeCheck.TablesOf(keys)}",
                    "if rows were deleted from it, these lost rows too; name them to get those back"
                ),
            ],
            []
        );
    }

    public IEnumerable<IStepAction> Actions(TimeProvider clock) =>
        [
            new StageTablesAction(_server, _scripts),
            new SwapTablesAction(_server, _scripts, clock),
            new CheckForeignKeysAction(_server, _scripts),
        ];

    /// <summary>Whether a table or view of that name exists.</summary>
    public static async Task<bool> ExistsAsync(
        MySqlSession session,
        string schema,
        string table,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await session.RowsAsync(
                $"SELECT 1 FROM {Sql.Name(schema, table)} LIMIT 0",
                $"look for {schema}.{table}",
                cancellationToken
            );
            return true;
        }
        catch (DatabaseException exception)
            when (exception.Number is MySqlErrorCode.NoSuchTable or MySqlErrorCode.UnknownDatabase)
        {
            return false;
        }
    }

    private async Task<List<(MySqlSchemaFacts Schema, MySqlTableFacts Table)>> SelectAsync(
        CancellationToken cancellationToken
    )
    {
        var contents = await _scripts.ContentsAsync(cancellationToken);
        return
        [
            .. inventory.Tables!.Distinct().Select(name => contents.FindTable(name) ?? throw Unknown(name, contents)),
        ];
    }

    private DrException Unknown(string name, MySqlContents contents)
    {
        var names = contents.Schemas.SelectMany(schema => schema.Tables.Select(table => $"{schema.Name}.{table.Name}"));
        return new DrException(
            ErrorCode.Usage,
            $"there is no table {name} in point {source.Origin}",
            $"the nearest names are {string.Join(", ", Spelling.NearestNames(name, names))}; `dr-restore ls POINT mysql` lists all"
        );
    }
}
