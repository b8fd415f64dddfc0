using Dr.Errors;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>Prepares a schema for a restore: it exists, is empty, and is claimed by this run.</summary>
internal sealed class EmptySchema(MySqlSession session, StepContext context, LockWait locks, ReplacedSchema replaced)
{
    /// <param name="options">Character set and collation in CREATE DATABASE syntax; empty for the server's defaults.</param>
    /// <exception cref="LeaseHeldException">Another run has it.</exception>
    /// <exception cref="DrException">It holds something, and may not be replaced.</exception>
    public async Task MakeAsync(SchemaPlan schema, string options, CancellationToken cancellationToken)
    {
        var name = Sql.Name(schema.Target);
        await ClearAsync(schema, cancellationToken);
        var making = $"create the schema {schema.Target}";
        await session.ExecuteAsync($"CREATE DATABASE IF NOT EXISTS {name}", making, cancellationToken);
        if (options.Length > 0)
        {
            await session.ExecuteAsync($"ALTER DATABASE {name} {options}", making, cancellationToken);
        }

        await new RestoreJournal(schema, context.Plan.Run).ClaimAsync(session, cancellationToken);
    }

    private async Task ClearAsync(SchemaPlan schema, CancellationToken cancellationToken)
    {
        var owner = await JournalTable.OwnerAsync(session, schema.Target, cancellationToken);
        RestoreJournal.RefuseOther(schema.Target, owner, context.Plan.Run);
        // A journal without a run ID may be in a schema that is in use. A rehearsal replaces only the data of an earlier one.
        if (schema.Replaced > 0 && !RunId.TryParse(owner, out _) && !context.Plan.Kind.IsIsolated)
        {
            context.Report($"dumping the present tables of {schema.Target}");
            await replaced.KeepAsync(schema.Target, context.Attempt, cancellationToken);
        }

        if (owner is not null)
        {
            await DropOwnAsync(schema, cancellationToken);
        }
        else if (schema.Replaced > 0)
        {
            await DropAsync(schema, cancellationToken);
        }
        else
        {
            await RefuseFullAsync(schema, cancellationToken);
        }
    }

    // An earlier process may have run only part of the DDL, and a plain dump restarts from the beginning. That process may hold a table
    // lock for minutes; the short timeout reports the wait sooner.
    private async Task DropOwnAsync(SchemaPlan schema, CancellationToken cancellationToken)
    {
        const string setting = "set up the session";
        await session.ExecuteAsync("SET SESSION lock_wait_timeout=3", setting, cancellationToken);
        await locks.RunAsync(() => DropAsync(schema, cancellationToken), cancellationToken);
        await session.ExecuteAsync($"SET SESSION {ServerFlavour.LockWait}", setting, cancellationToken);
    }

    private Task DropAsync(SchemaPlan schema, CancellationToken cancellationToken) =>
        session.ExecuteAsync(
            $"DROP DATABASE IF EXISTS {Sql.Name(schema.Target)}",
            $"drop {schema.Target}",
            cancellationToken
        );

    private async Task RefuseFullAsync(SchemaPlan schema, CancellationToken cancellationToken)
    {
        var objects = await session.ValueAsync(
            $"SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = {Sql.Text(schema.Target)}",
            $"inspect {schema.Target}",
            cancellationToken
        );
        if (objects != "0")
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{schema.Target} holds {objects} tables and views; it held none when the plan was made",
                "make sure that every Rancher server is stopped, then start a new run"
            );
        }
    }
}
