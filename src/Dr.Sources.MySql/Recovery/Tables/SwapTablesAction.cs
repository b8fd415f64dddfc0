using System.Text.Json;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Json;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Replaces all tables with their verified copies at once. The old tables stay, under other names.</summary>
internal sealed class SwapTablesAction(TargetServer server, PointScripts scripts, TimeProvider clock) : IStepAction
{
    private static readonly TimeSpan s_beforeChange = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_afterChange = TimeSpan.FromMinutes(10);

    public string Name => TablePlanner.Swap;

    public string Phase => Phases.Restore;

    /// <summary>What the swap of this run has decided; null if it has not started, or an earlier release ran it.</summary>
    public static async Task<TableRelations?> ReadRelationsAsync(
        StepContext context,
        CancellationToken cancellationToken
    ) =>
        File.Exists(FileOf(context))
            ? JsonSerializer.Deserialize<TableRelations>(
                await File.ReadAllBytesAsync(FileOf(context), cancellationToken),
                DrJson.Options
            )
            : null;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var tables = context.Plan.RequiredMySql.Tables!;
        var copies = await TableCopy.ReadAsync(scripts, tables, cancellationToken);
        await using var session = await server.OpenAsync(tables[0].Target, cancellationToken);
        var locks = new BriefLocks(session, context.Report, clock);
        var cleanup = new SwapCleanup(session, tables);
        var names = tables.Select(table => (table.Target, table.Name)).ToList();

        // One swap at a time. The session of a killed process holds this until the server has finished its procedure.
        if (
            await session.ValueAsync(
                $"SELECT GET_LOCK('{TablePlan.StagingPrefix}swap', 120)",
                "wait for another swap",
                cancellationToken
            ) != "1"
        )
        {
            throw new LeaseHeldException(
                $"another restore is swapping tables on {session.Endpoint}",
                "wait for it to finish"
            );
        }

        await TargetServer.BoundSilenceAsync(session, cancellationToken);
        var counters = await IsStagedAsync(session, tables, cancellationToken)
            ? await SwapAsync(context, session, copies, locks, cancellationToken)
            : [];
        var relations = await ReadRelationsAsync(context, cancellationToken) ?? throw CopyIsGone(tables[0]);
        await locks.RunAsync(
            names.Concat(relations.Keys.Select(key => (key.Schema, key.Table))),
            s_afterChange,
            "the restored tables are in place, with temporary names for some keys or triggers",
            () => cleanup.FinishAsync(relations, copies, scripts.Flavour, cancellationToken),
            cancellationToken
        );
        await DropProcedureAsync(session, tables[0], cancellationToken);
        var seen = context.Facts<MySqlObservation>(TablePlanner.Stage) with { Triggers = relations.Triggers.Count };
        return StepOutcome.With(string.Join(", ", tables), seen, [.. relations.Findings, .. counters]);
    }

    private static string FileOf(StepContext context) => Path.Combine(context.Folder, "tables.json");

    private static DrException CopyIsGone(TablePlan table) =>
        new(
            ErrorCode.Failed,
            $"cannot restore {table}: its staging table {table.Staging} is gone",
            "start a new run that replaces the tables"
        );

    private static Task<bool> IsStagedAsync(
        MySqlSession session,
        IReadOnlyList<TablePlan> tables,
        CancellationToken cancellationToken
    ) => TableRestore.ExistsAsync(session, tables[0].Target, tables[0].Staging, cancellationToken);

    private static Task DropProcedureAsync(
        MySqlSession session,
        TablePlan first,
        CancellationToken cancellationToken
    ) =>
        session.DefineAsync(
            [$"DROP PROCEDURE IF EXISTS {TableSwap.ProcedureOf(first)}"],
            "drop the procedure of the swap",
            cancellationToken
        );

    private async Task<List<Finding>> SwapAsync(
        StepContext context,
        MySqlSession session,
        List<TableCopy> copies,
        BriefLocks locks,
        CancellationToken cancellationToken
    )
    {
        var tables = context.Plan.RequiredMySql.Tables!;
        var inventory = context.Plan.Inventory.RequiredMySql;
        var names = tables.Select(table => (table.Target, table.Name)).ToList();
        File.Delete(FileOf(context));
        await UndoAsync();

        // The schema may have changed since the plan was made.
        var live = await LiveSchemas.ReadAsync(session, copies, inventory, cancellationToken);
        foreach (var table in tables)
        {
            _ = live.Find(table.Target, table.Staging) ?? throw CopyIsGone(table);
            if (!table.Exists && live.Find(table) is not null)
            {
                throw TableRelations.Refusal(table, "it was created after the plan was made", "start a new run");
            }
        }

        var relations = TableRelations.Of(copies, live, inventory, scripts.Flavour == session.Flavour);
        var cascades = await CascadeCheck.RunAsync(session, relations, live, cancellationToken);
        relations = relations with { Findings = [.. relations.Findings, .. cascades] };
        var swap = new TableSwap(session, copies, live, relations);
        await swap.PrepareAsync(cancellationToken);
        using var saved = new MemoryStream(DrJson.ToBytes(relations));
        await new LocalHost("this machine", clock).PutAsync(FileOf(context), saved, cancellationToken);
        await locks.RunAsync(swap.Locked, s_beforeChange, "nothing was replaced", AttemptAsync, cancellationToken);
        return await swap.CheckCountersAsync(cancellationToken);

        async Task AttemptAsync()
        {
            try
            {
                await swap.RunAsync(cancellationToken);
            }
            catch (DatabaseException exception) when (!exception.IsLost)
            {
                // After the RENAME, the cleanup does the rest.
                if (await IsStagedAsync(session, tables, CancellationToken.None))
                {
                    await UndoAsync();
                    throw;
                }
            }
        }

        async Task UndoAsync()
        {
            await locks.RunAsync(
                names,
                s_afterChange,
                $"nothing was replaced, but the foreign keys {tables[0].Prefix}* may reject writes",
                () => new SwapCleanup(session, tables).UndoAsync(CancellationToken.None),
                CancellationToken.None
            );
            await DropProcedureAsync(session, tables[0], CancellationToken.None);
        }
    }
}
