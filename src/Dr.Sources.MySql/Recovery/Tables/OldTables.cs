using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Verifies what surrounds the restored tables, and only then drops the tables that they have replaced.</summary>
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
    public async Task<List<Finding>> DropAsync(bool isVerified, CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        foreach (var table in relations.Tables)
        {
            if (
                await TableRestore.ExistsAsync(session, table.Target, table.Old, cancellationToken)
                && (
                    !isVerified ? "the result needs attention"
                    : relations.Versioned.Contains(table) ? "it has the history of its rows, which no point holds"
                    : await DropAsync(table, cancellationToken)
                )
                    is { } why
            )
            {
                findings.Add(
                    new(
                        Severity.Warning,
                        Codes.Mysql.OldTableKept,
                        $"{table}",
                        $"its replaced rows are kept in {table.Target}.{table.Old}, because {why}",
                        "drop that table when you no longer need it"
                    )
                );
            }
        }

        return findings;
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
}
