using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Verifies what surrounds the restored tables, and only then drops the replaced tables whose rows the store has.</summary>
internal sealed class OldTables(MySqlSession session, TableRelations relations)
{
    public async Task<List<Finding>> VerifyAsync(CancellationToken cancellationToken)
    {
        var missing = new List<(string Subject, string Problem)>();
        foreach (var keys in relations.Keys.GroupBy(key => key.Schema))
        {
            var present = await new ForeignKeyReader(session).ReadAsync(keys.Key, cancellationToken);
            missing.AddRange(
                from key in keys
                where
                    !present[key.Table]
                        .Any(other =>
                            other.Name == key.Facts.Name && key.RefersTo(other.ReferencedSchema, other.ReferencedTable)
                        )
                select ($"{key.Schema}.{key.Table}", $"{key} is missing, or does not refer to {key.Parent()}")
            );
        }

        var triggers = await new SwapCleanup(session, relations.Tables).TriggersAsync(cancellationToken);
        missing.AddRange(
            from trigger in relations.Triggers
            where !triggers.Contains((trigger.Table.Target, trigger.Table.Name, trigger.Script.Name))
            select ($"{trigger.Table}", $"its trigger {trigger.Script.Name} is missing")
        );
        foreach (var view in relations.Views)
        {
            try
            {
                await session.RowsAsync(
                    $"SELECT 1 FROM {Sql.Name(view[0], view[1])} LIMIT 0",
                    "open the view",
                    cancellationToken
                );
            }
            catch (DatabaseException exception) when (!exception.IsLost)
            {
                missing.AddRange(
                    ViewCheck.IsMissing(exception.Number) ? [(string.Join('.', view), exception.Message)] : []
                );
            }
        }

        return missing.ConvertAll(entry => new Finding(
            Severity.Warning,
            Codes.Mysql.DefinitionDiffers,
            entry.Subject,
            entry.Problem,
            "correct its definition; `dr-restore get` prints that of a table"
        ));
    }

    /// <returns>A finding for each that is kept.</returns>
    public async Task<List<Finding>> DropAsync(
        bool isVerified,
        PointScripts scripts,
        CancellationToken cancellationToken
    )
    {
        var replaced = await relations
            .Tables.ToAsyncEnumerable()
            .Where(async (table, stop) => await TableRestore.ExistsAsync(session, table.Target, table.Old, stop))
            .ToListAsync(cancellationToken);
        if (!isVerified)
        {
            return replaced.ConvertAll(table => Kept(Severity.Warning, table, "the result needs attention"));
        }

        var findings = new List<Finding>();
        foreach (var copy in await TableCopy.ReadAsync(scripts, replaced, cancellationToken))
        {
            var table = copy.Plan;
            if (relations.Versioned.Contains(table))
            {
                findings.Add(Kept(Severity.Warning, table, "it has the history of its rows, which no point holds"));
            }
            else if (!await IsStoredAsync(copy, cancellationToken))
            {
                findings.Add(
                    await IsReferredToAsync(table, cancellationToken)
                        ? Kept(Severity.Warning, table, "a table that this account cannot see still refers to it")
                        : Kept(Severity.Notice, table, "the store may not have all of them")
                );
            }
            else if (await DropAsync(table, cancellationToken) is { } refusal)
            {
                findings.Add(Kept(Severity.Warning, table, refusal));
            }
        }

        return findings;
    }

    private static Finding Kept(Severity severity, TablePlan table, string why) =>
        new(
            severity,
            Codes.Mysql.OldTableKept,
            $"{table}",
            $"its replaced rows are kept in {table.Target}.{table.Old}, because {why}",
            "drop that table when you no longer need it"
        );

    // Stored changes are no evidence: a session can write rows that the binary log lacks.
    private async Task<bool> IsStoredAsync(TableCopy copy, CancellationToken cancellationToken)
    {
        var table = copy.Plan;
        try
        {
            var columns = (await TableColumns.ReadAsync(session, table.Target, cancellationToken))[table.Old];
            var digest = await TableDigests.ComputeAsync(
                session,
                new(table.Target, table.Old, [.. columns]),
                cancellationToken
            );
            return digest.Rows == 0 || digest == copy.Facts.Content;
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            return false;
        }
    }

    // With checks, the server refuses if a table that this account cannot see still refers to it.
    private async Task<string?> DropAsync(TablePlan table, CancellationToken cancellationToken)
    {
        try
        {
            await session.ExecuteAsync(
                $"SET SESSION foreign_key_checks = 1; DROP TABLE {Sql.Name(table.Target, table.Old)}",
                "drop it",
                cancellationToken
            );
            return null;
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            return $"Dr {exception.Message}";
        }
    }

    // No server changes an engine in place, so this only fails. It checks the foreign keys first.
    private async Task<bool> IsReferredToAsync(TablePlan table, CancellationToken cancellationToken)
    {
        const int CannotChangeEngine = 3776;
        try
        {
            await session.ExecuteAsync(
                $"ALTER TABLE {Sql.Name(table.Target, table.Old)} ENGINE = MyISAM, ALGORITHM = INPLACE",
                "check what refers to it",
                cancellationToken
            );
            return false;
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            return exception.Number is MySqlErrorCode.RowIsReferenced or (MySqlErrorCode)CannotChangeEngine;
        }
    }
}
