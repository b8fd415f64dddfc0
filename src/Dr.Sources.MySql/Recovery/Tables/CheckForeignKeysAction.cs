using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Verifying;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>
/// Reports rows without a parent, in the restored tables and in the tables of any schema that refer to them. If all is well, it drops the old tables whose rows are stored.
/// </summary>
internal sealed class CheckForeignKeysAction(TargetServer server, PointScripts scripts) : IStepAction
{
    public string Name => TablePlanner.CheckKeys;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var restored = context.Plan.RequiredMySql.Tables!.Select(table => (table.Target, table.Name)).ToHashSet();
        await using var session = await server.OpenAsync(cancellationToken);
        var keys = 0;
        var orphans = 0L;
        var findings = new List<Finding>();
        foreach (
            var schema in await SchemasAsync(session, [.. restored.Select(table => table.Target)], cancellationToken)
        )
        {
            var concerned =
                from table in await new ForeignKeyReader(session).ReadAsync(schema, cancellationToken)
                from key in table
                where
                    restored.Contains((schema, table.Key))
                    || restored.Contains((key.ReferencedSchema, key.ReferencedTable))
                select (Table: table.Key, Key: key);
            foreach (var (table, key) in concerned)
            {
                keys++;
                if (
                    await new OrphanCheck(schema, table, key).FindAsync(session, cancellationToken)
                    is var (count, finding)
                )
                {
                    orphans += count;
                    findings.Add(Explain(finding, count, key));
                }
            }
        }

        if (await SwapTablesAction.ReadRelationsAsync(context, cancellationToken) is { } relations)
        {
            var old = new OldTables(session, relations);
            findings.AddRange(await old.VerifyAsync(cancellationToken));
            findings.AddRange(await old.DropAsync(isVerified: findings.Count == 0, scripts, cancellationToken));
        }

        var seen = context.Facts<MySqlObservation>(TablePlanner.Swap) with { ForeignKeys = keys, Orphans = orphans };
        return StepOutcome.With($"{HumanText.Count(keys, "foreign key")}, {orphans} orphans", seen, findings);
    }

    private static Finding Explain(Finding finding, long orphans, MySqlForeignKeyFacts key) =>
        orphans == 0
            ? finding with
            {
                Hint = $"restore {key.ReferencedTable} too, or drop the foreign key",
            }
            : finding with
            {
                Message =
                    $"{orphans} rows have no parent in {key.ReferencedTable} ({key.Name}): the two tables are from different times",
                Hint = "restore the other table from the same point, or correct these rows",
            };

    private static async Task<IEnumerable<string>> SchemasAsync(
        MySqlSession session,
        IReadOnlyList<string> targets,
        CancellationToken cancellationToken
    )
    {
        var referring = await session.RowsAsync(
            $"SELECT DISTINCT CONSTRAINT_SCHEMA FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE UNIQUE_CONSTRAINT_SCHEMA IN ({Sql.Texts(targets)})",
            "find the schemas that refer to the restored tables",
            cancellationToken
        );
        return targets.Union(referring.Select(row => row.Values[0]!));
    }
}
