using System.Globalization;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>Loads artifacts in parallel, each exactly once regardless of interruptions, and indexes the tables that are complete.</summary>
internal sealed class LoadAction(TargetServer server, PointScripts scripts, TimeProvider clock) : IStepAction
{
    public string Name => MySqlSteps.Load;

    public string Phase => Phases.Restore;

    // A server that crashed after the last row may have lost acknowledged writes; see below.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Triggers would fire on rows loaded now, and the journal table may be gone.
        if (context.Before is { } loaded && context.HadStarted(MySqlSteps.Code))
        {
            return loaded;
        }

        var all = await LoadsAsync(context, cancellationToken);
        var sizes = await scripts.SizesAsync(cancellationToken);
        var progress = new LoadProgress(context, all.Sum(load => sizes[load.Facts.Name]));
        var before = all.Where(load => load.IsDone).ToList();
        progress.Skip(before.Sum(load => sizes[load.Facts.Name]));
        await LoadAsync(context, Left(all), progress, cancellationToken);
        var rows = all.Sum(load => load.Facts.Parts.Sum(part => part.Content.Rows));
        return StepOutcome.Of(
            string.Create(CultureInfo.InvariantCulture, $"{rows} rows in {HumanText.Count(all.Count, "artifact")}")
                + (before.Count > 0 ? $", {before.Count} of them loaded before" : "")
        );
    }

    private static List<PlannedLoad> Left(IEnumerable<PlannedLoad> loads) => [.. loads.Where(load => !load.IsDone)];

    // A crashed server may lose acknowledged writes: non-transactional rows and, with innodb_flush_log_at_trx_commit = 0, the last
    // second of commits.
    private async Task LoadAsync(
        StepContext context,
        IReadOnlyList<PlannedLoad> left,
        LoadProgress progress,
        CancellationToken cancellationToken
    )
    {
        var absence = new ServerRestartWait(server, context.Report, clock);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = context.Plan.Inventory.RequiredMySql.Connections,
            CancellationToken = cancellationToken,
        };
        int missed;
        do
        {
            missed = absence.Count;
            await using var sessions = new ConnectionPool(server);
            var retrying = new RetryingLoad(sessions, absence, new LockWait(context.Report, clock), clock);
            var indexes = new EarlyIndexes(await IndexScriptsAsync(context, cancellationToken), left);
            await Parallel.ForEachAsync(
                left,
                parallel,
                async (load, stop) =>
                {
                    var artifact = new ArtifactLoad(load, scripts, progress);
                    await retrying.RunAsync(load.Schema.Target, session => artifact.RunAsync(session, stop), stop);
                    await indexes.BuildAfterAsync(load, retrying, stop);
                }
            );
            left = missed == absence.Count ? [] : Left(await LoadsAsync(context, cancellationToken));
        } while (left.Count > 0);
    }

    // Galera blocks all commits while DDL runs, so an index build would only stall the load.
    private async Task<IReadOnlyList<IndexScript>> IndexScriptsAsync(
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var variables = await session.VariablesAsync(["wsrep_on"], cancellationToken);
        return variables.GetValueOrDefault("wsrep_on") == "ON"
            ? []
            : await IndexScript.ReadAllAsync(context, server, scripts, clock, cancellationToken);
    }

    private async Task<IReadOnlyList<PlannedLoad>> LoadsAsync(StepContext context, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var all = new List<PlannedLoad>();
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            var journal = new RestoreJournal(schema, context.Plan.Run);
            await journal.EnsureOursAsync(session, cancellationToken);
            var done = await journal.DoneAsync(session, cancellationToken);
            var kept = await journal.KeptAsync(session, cancellationToken);
            var facts = await scripts.SchemaAsync(schema.Name, cancellationToken);
            var plain = facts.Tables.Where(table => !table.Transactional).Select(table => table.Name).ToHashSet();
            var loads = facts.Data.Select(data => new PlannedLoad(schema, data, journal, plain, false));
            all.AddRange(
                loads.Select(load => load with { IsDone = (load.IsPlain ? kept : done).Contains($"{load.Facts.Name}") })
            );
        }

        return InTurn(all, await scripts.SizesAsync(cancellationToken));
    }

    // Connections that fill the same table block each other when it grows, so the parts of the tables are interleaved. The nth largest
    // table advances at 1/n of the pace of the largest: that one is complete first, and the others load while its indexes are built.
    // Unsplit tables come first, so that none is left loading alone at the end.
    private static List<PlannedLoad> InTurn(
        IEnumerable<PlannedLoad> loads,
        IReadOnlyDictionary<ArtifactName, long> sizes
    ) =>
        [
            .. loads
                .GroupBy(load => (load.Schema, load.Facts.Parts[0].Table))
                .OrderByDescending(table => table.Sum(load => sizes[load.Facts.Name]))
                .SelectMany(
                    (table, rank) =>
                        table.Select((load, index) => (Load: load, Moment: (rank + 1.0) * index / table.Count()))
                )
                .OrderBy(item => item.Moment)
                .ThenByDescending(item => sizes[item.Load.Facts.Name])
                .Select(item => item.Load),
        ];
}

/// <summary>One artifact of rows and where it goes.</summary>
/// <param name="PlainTables">The non-transactional tables.</param>
/// <param name="IsDone">Whether it was loaded and the server still has it.</param>
internal sealed record PlannedLoad(
    SchemaPlan Schema,
    MySqlDataFacts Facts,
    RestoreJournal Journal,
    IReadOnlySet<string> PlainTables,
    bool IsDone
)
{
    // A server with GTIDs rejects transactions that mix both kinds of table, so such an artifact is loaded without one.
    public bool IsPlain => Facts.Parts.Any(part => PlainTables.Contains(part.Table));
}
