using Dr.Errors;
using Dr.Recovery;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery;

/// <summary>
/// Records a run's progress in the target schema itself. An entry is committed together with its rows, so a crash cannot separate them.
/// The first entry is the claim that locks out other runs.
/// </summary>
internal sealed class RestoreJournal(SchemaPlan schema, RunId run)
{
    // The server counts whole seconds. Anything wrongly considered lost is just loaded again.
    private const int Inexact = 2;
    private const string Replayed = "replayed";

    private readonly string _table = Sql.Name(schema.Target, JournalTable.Name);
    private readonly string _keeping = $"access the run's journal in {schema.Target}";

    /// <param name="owner">See <see cref="JournalTable.OwnerAsync"/>.</param>
    /// <exception cref="LeaseHeldException">Another run has it.</exception>
    public static void RefuseOther(string schema, string? owner, RunId run)
    {
        if (RunId.TryParse(owner, out var other) && other != run)
        {
            throw Held(schema, owner);
        }
    }

    /// <summary>Claims the schema for this run. If two runs race, only one succeeds.</summary>
    /// <exception cref="LeaseHeldException">Another run was faster.</exception>
    public async Task ClaimAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.ExecuteAsync(
                $"CREATE TABLE {_table} (what VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL PRIMARY KEY, "
                    + "run_id VARCHAR(64) CHARACTER SET ascii NOT NULL, loaded_rows BIGINT NOT NULL, "
                    + "loaded_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP) ENGINE=InnoDB",
                _keeping,
                cancellationToken
            );
        }
        catch (DatabaseException exception) when (exception.Number == MySqlErrorCode.TableExists)
        {
            throw Held(schema.Target, await JournalTable.OwnerAsync(session, schema.Target, cancellationToken));
        }

        await AddAsync(session, JournalTable.Claim, 0, cancellationToken);
    }

    /// <exception cref="LeaseHeldException">The schema is another run's.</exception>
    /// <exception cref="DrException">The schema or its journal is gone.</exception>
    public async Task EnsureOursAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        var owner = await JournalTable.OwnerAsync(session, schema.Target, cancellationToken);
        if (owner is null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{schema.Target} no longer has {JournalTable.Name}: another client dropped what this run had created",
                "start a new run"
            );
        }

        if (owner != run.ToString())
        {
            throw Held(schema.Target, owner);
        }
    }

    /// <summary>The fully loaded artifacts.</summary>
    public Task<IReadOnlySet<string>> DoneAsync(MySqlSession session, CancellationToken cancellationToken) =>
        LinesAsync(session, "TRUE", cancellationToken);

    /// <summary>The artifacts loaded since the server started. A crash may have lost earlier rows of non-transactional tables.</summary>
    public async Task<IReadOnlySet<string>> KeptAsync(MySqlSession session, CancellationToken cancellationToken) =>
        await LinesAsync(session, await SinceStartAsync(session, cancellationToken), cancellationToken);

    /// <param name="what">The artifact.</param>
    /// <param name="mustBeKept">Whether only <see cref="KeptAsync"/> counts.</param>
    public async Task<bool> HasAsync(
        MySqlSession session,
        string what,
        bool mustBeKept,
        CancellationToken cancellationToken
    )
    {
        var since = mustBeKept ? await SinceStartAsync(session, cancellationToken) : "TRUE";
        return (await LinesAsync(session, $"what = {Sql.Text(what)} AND {since}", cancellationToken)).Count > 0;
    }

    /// <summary>Deletes an entry, in the session's transaction.</summary>
    public Task ForgetAsync(MySqlSession session, string what, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"DELETE FROM {_table} WHERE what = {Sql.Text(what)}", _keeping, cancellationToken);

    /// <summary>Adds an entry, in the session's transaction.</summary>
    public Task AddAsync(MySqlSession session, string what, long rows, CancellationToken cancellationToken) =>
        session.ExecuteAsync(
            $"INSERT INTO {_table} (what, run_id, loaded_rows) VALUES ({Sql.Text(what)}, {Sql.Text($"{run}")}, {rows})",
            _keeping,
            cancellationToken
        );

    /// <summary>How many transactions after the point have been replayed; negative if that is unknown.</summary>
    public async Task<long> ReplayedAsync(MySqlSession session, CancellationToken cancellationToken) =>
        (
            await session.FirstAsync(
                $"SELECT loaded_rows FROM {_table} WHERE what = '{Replayed}'",
                _keeping,
                cancellationToken
            )
        )?.Number("loaded_rows") ?? 0;

    /// <summary>Sets <see cref="ReplayedAsync"/>, in the session's transaction.</summary>
    public Task SetReplayedAsync(MySqlSession session, long count, CancellationToken cancellationToken) =>
        session.ExecuteAsync(
            $"REPLACE INTO {_table} (what, run_id, loaded_rows) VALUES ('{Replayed}', {Sql.Text($"{run}")}, {count})",
            _keeping,
            cancellationToken
        );

    public Task RemoveAsync(MySqlSession session, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"DROP TABLE IF EXISTS {_table}", _keeping, cancellationToken);

    private async Task<string> SinceStartAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        var uptime = await session.FirstAsync("SHOW GLOBAL STATUS LIKE 'Uptime'", _keeping, cancellationToken);
        return $"loaded_at >= NOW() - INTERVAL {uptime!.Number("Value") - Inexact} SECOND";
    }

    private async Task<IReadOnlySet<string>> LinesAsync(
        MySqlSession session,
        string which,
        CancellationToken cancellationToken
    )
    {
        var rows = await session.RowsAsync($"SELECT what FROM {_table} WHERE {which}", _keeping, cancellationToken);
        return rows.Select(row => row.Values[0]!).ToHashSet(StringComparer.Ordinal);
    }

    private static LeaseHeldException Held(string schema, string? owner)
    {
        var drop = $"DROP TABLE {Sql.Name(schema, JournalTable.Name)}";
        return new LeaseHeldException(
            $"{schema} is claimed by {owner ?? JournalTable.Unnamed}, which is restoring into it",
            // A run that has only just started has not written its ID yet.
            owner is null or JournalTable.Unnamed
                ? $"unless another run has just started there, {drop}"
                : $"`dr-restore resume {owner}` finishes that run, on the machine where it started; to abandon it, DROP DATABASE {Sql.Name(schema)}; "
                    + $"if Rancher already uses the schema, keep it: {drop}"
        );
    }
}
