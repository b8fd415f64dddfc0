using System.Text;
using Dr.Errors;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Loads one artifact's rows and its journal entry in one transaction, committed only after the whole artifact is verified. For
/// non-transactional tables, existing rows are deleted first and the journal entry is written last.
/// </summary>
internal sealed class ArtifactLoad(PlannedLoad load, PointScripts scripts, LoadProgress progress)
{
    private readonly ArtifactName _name = load.Facts.Name;

    /// <exception cref="DatabaseException">The load failed. It is rolled back, or the next attempt deletes the non-transactional rows.</exception>
    /// <exception cref="IntegrityException">The artifact is damaged. Non-transactional tables may keep some rows, without a journal entry.</exception>
    public async Task RunAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        // If the connection broke during a commit, the outcome is unknown.
        if (await load.Journal.HasAsync(session, $"{_name}", load.IsPlain, cancellationToken))
        {
            return;
        }

        var counted = progress.Begin();
        try
        {
            await TargetServer.BoundSilenceAsync(session, cancellationToken);
            await (load.IsPlain ? ClearAsync(session, cancellationToken) : BeginAsync(session, cancellationToken));
            var runner = new ScriptRunner(session)
            {
                Prepare = Prepare(ScriptRunner.RowsOnly(_name)),
                // A cancelled statement keeps running briefly, which only a transaction can roll back.
                LeavesRowsAlone = !load.IsPlain,
            };
            await scripts.StreamAsync(
                _name,
                (script, stop) => runner.RunAsync(counted.Through(script), $"{_name}", stop),
                cancellationToken
            );
            RefuseOtherCount(runner.Rows);
            await load.Journal.AddAsync(session, $"{_name}", runner.Rows, cancellationToken);
            await session.CommitAsync($"commit {_name}", cancellationToken);
        }
        catch
        {
            counted.TakeBack();
            throw;
        }
    }

    // With unique checks off, MariaDB locks an empty table for the one transaction that fills it, so the table's other parts would wait
    // or deadlock. It also sorts the rows first, which takes 50% longer. Unique indexes are added later, so there is nothing to check.
    private static Func<string, string?> Prepare(Func<string, string?> prepare) =>
        statement => prepare(ScriptRunner.IsSetting(statement) ? SessionHeader.WithUniqueChecks(statement) : statement);

    private Task BeginAsync(MySqlSession session, CancellationToken cancellationToken) =>
        session.ExecuteAsync("START TRANSACTION", $"begin {_name}", cancellationToken);

    // An interrupted non-transactional load leaves rows, which must not be duplicated.
    private async Task ClearAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        await load.Journal.ForgetAsync(session, $"{_name}", cancellationToken);
        var wasRestarted = !await load.Journal.HasAsync(
            session,
            JournalTable.Claim,
            mustBeKept: true,
            cancellationToken
        );
        foreach (var part in load.Facts.Parts)
        {
            if (wasRestarted)
            {
                await RepairAsync(session, part.Table, cancellationToken);
            }

            await ClearAsync(session, part, cancellationToken);
        }
    }

    private async Task ClearAsync(MySqlSession session, MySqlPartFacts part, CancellationToken cancellationToken)
    {
        var table = Sql.Name(part.Table);
        var which = part.Where is { } where ? $" WHERE {where}" : "";
        try
        {
            await session.ExecuteAsync($"DELETE FROM {table}{which}", $"clear {table} for {_name}", cancellationToken);
        }
        catch (DatabaseException exception) when (exception is { IsLost: false } && part.Where is null)
        {
            await RecreateAsync(session, part.Table, cancellationToken);
        }
    }

    // A corrupt table that cannot be repaired accepts only TRUNCATE. That resets AUTO_INCREMENT, so the counter is set again.
    private async Task RecreateAsync(MySqlSession session, string table, CancellationToken cancellationToken)
    {
        var facts = await scripts.SchemaAsync(load.Schema.Name, cancellationToken);
        var script = await scripts.DefinitionsAsync(facts.Structure, cancellationToken);
        var made = script
            .Statements.Select(statement => TableText.Of(statement.Text))
            .First(text => text?.Name == table);
        var making = $"recreate {Sql.Name(table)} for {_name}";
        await session.ExecuteAsync($"TRUNCATE TABLE {Sql.Name(table)}", making, cancellationToken);
        if (TableDefinition.Counter().Match(made!.Tail) is { Success: true } counter)
        {
            await session.ExecuteAsync($"ALTER TABLE {Sql.Name(table)}{counter.Value}", making, cancellationToken);
        }
    }

    // After a server crash, a table may look intact but have unindexed rows that DELETE cannot find. One repair per server start is
    // enough. Rows from concurrent loads are kept: REPAIR waits for their statement and indexes them too.
    private async Task RepairAsync(MySqlSession session, string table, CancellationToken cancellationToken)
    {
        var repair = $"repair {Convert.ToHexStringLower(Encoding.UTF8.GetBytes(table))}";
        if (await load.Journal.HasAsync(session, repair, mustBeKept: true, cancellationToken))
        {
            return;
        }

        // An unsupported repair (engines without index files) and a failed one are both reported as result rows, not as errors.
        var answers = await session.RowsAsync(
            $"REPAIR NO_WRITE_TO_BINLOG TABLE {Sql.Name(table)}",
            $"repair {Sql.Name(table)} for {_name}",
            cancellationToken
        );
        if (answers[^1].Text("Msg_text") == "OK")
        {
            await load.Journal.ForgetAsync(session, repair, cancellationToken);
            await load.Journal.AddAsync(session, repair, 0, cancellationToken);
        }
    }

    private void RefuseOtherCount(long rows)
    {
        var wanted = load.Facts.Parts.Sum(part => part.Content.Rows);
        if (rows != wanted)
        {
            throw new IntegrityException(
                $"{_name} loaded {rows} rows, but {wanted} were captured into it",
                "restore from another point, and report this"
            );
        }
    }
}
