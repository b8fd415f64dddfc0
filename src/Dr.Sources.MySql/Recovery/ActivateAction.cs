using Dr.Findings;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Verifying;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery;

/// <summary>
/// Clears Liquibase's lock, creates the events and drops the journal table. If verification found damage, no events are created,
/// because they would run on the damaged rows.
/// </summary>
internal sealed class ActivateAction(TargetServer server, IEventScript script) : IStepAction
{
    public string Name => MySqlSteps.Activate;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var damaged = context.Ended[MySqlSteps.Verify].Findings.Any(finding => finding.Severity == Severity.Critical);
        var done = new List<string>();
        var findings = new List<Finding>();
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            await using var session = await server.OpenAsync(schema.Target, cancellationToken);
            var journal = new RestoreJournal(schema, context.Plan.Run);
            // If an earlier process already dropped the journal, everything before that is done.
            if (await JournalTable.OwnerAsync(session, schema.Target, cancellationToken) is null && context.Attempt > 1)
            {
                continue;
            }

            await journal.EnsureOursAsync(session, cancellationToken);
            done.AddRange(await ClearLockAsync(session, schema, cancellationToken));
            if (
                context.Plan.Inventory.RequiredMySql.HostRegistrationUrl is { } url
                && await RancherInvariants.MoveAsync(session, schema.Target, url, cancellationToken)
            )
            {
                done.Add($"host URL of {schema.Target} set to {url.OriginalString}");
            }

            if (damaged)
            {
                done.Add("no events: see the findings");
            }
            else if (await script.RunAsync(context, session, schema, cancellationToken) is { } events)
            {
                done.Add($"events of {schema.Target} created");
                findings.AddRange(events.Findings);
                findings.AddRange(await InspectAsync(context.Plan, schema, events.Captured, cancellationToken));
            }

            await journal.RemoveAsync(session, cancellationToken);
        }

        var made = new MadeEvents(await CountAsync(context.Plan, cancellationToken));
        return StepOutcome.With(done.Count == 0 ? "ready" : string.Join(", ", done), made, findings);
    }

    private async Task<int> CountAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var schemas = plan.RequiredMySql.Schemas.Select(schema => schema.Target);
        var rows = await session.RowsAsync(
            $"SELECT EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA IN ({Sql.Texts(schemas)})",
            "count the events",
            cancellationToken
        );
        return rows.Count;
    }

    private async Task<IReadOnlyList<Finding>> InspectAsync(
        RestorePlan plan,
        SchemaPlan schema,
        IReadOnlyList<MySqlObjectFacts> captured,
        CancellationToken cancellationToken
    )
    {
        // A new session: identifier quoting depends on the SQL mode, which the script has changed.
        await using var session = await server.OpenAsync(schema.Target, cancellationToken);
        var events = await new ObjectReader(session, schema.Target).EventsAsync(cancellationToken);
        return
        [
            .. DefinitionComparison.OfEvents(schema.Target, captured, events, VerifyAction.IsSameServer(plan, session)),
            .. OldNames.In(schema.Target, events, plan.RequiredMySql.Schemas),
        ];
    }

    // The lock's holder does not run against this database, so Rancher would wait for it forever.
    private static async Task<IReadOnlyList<string>> ClearLockAsync(
        MySqlSession session,
        SchemaPlan schema,
        CancellationToken cancellationToken
    )
    {
        const string clearing = "clear Liquibase's lock";
        var locks = await session.ValueAsync(
            $"""
            SELECT TABLE_NAME FROM information_schema.COLUMNS
            WHERE TABLE_SCHEMA = {Sql.Text(schema.Target)} AND UPPER(TABLE_NAME) = {Sql.Text(LiquibaseTables.Lock)}
              AND COLUMN_NAME IN ({Sql.Texts(LiquibaseTables.LockColumns)})
            GROUP BY TABLE_NAME HAVING COUNT(*) = {LiquibaseTables.LockColumns.Count}
            """,
            clearing,
            cancellationToken
        );
        if (
            locks is null
            || await LiquibaseTables.HolderAsync(session, schema.Target, locks, cancellationToken) is null
        )
        {
            return [];
        }

        await session.ExecuteAsync(
            $"UPDATE {Sql.Name(schema.Target, locks)} SET LOCKED = 0, LOCKEDBY = NULL, LOCKGRANTED = NULL",
            clearing,
            cancellationToken
        );
        return ["Liquibase's lock cleared"];
    }
}

/// <summary>The event count for the report. Events are created after verification.</summary>
internal sealed record MadeEvents(int Events);
