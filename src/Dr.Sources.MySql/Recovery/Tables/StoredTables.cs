using Dr.Errors;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Rows;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Finds the replaced tables whose last rows the store is known to have.</summary>
internal sealed class StoredTables(RestoreSource.FromPoint source, TimeProvider clock)
{
    // Two segments at the default interval. With a longer interval, a table is kept instead of waited for.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(25);

    /// <summary>Call it after the swap.</summary>
    public async Task<List<TablePlan>> FindAsync(
        MySqlSession session,
        IReadOnlyList<TablePlan> replaced,
        CancellationToken cancellationToken
    )
    {
        var stored = new List<TablePlan>();
        foreach (var copy in await TableCopy.ReadAsync(new PointScripts(source), replaced, cancellationToken))
        {
            if (await HasNoOtherRowsAsync(session, copy, cancellationToken))
            {
                stored.Add(copy.Plan);
            }
        }

        var followed = replaced.Except(stored).Where(table => table.Schema == table.Target).ToList();
        return followed.Count > 0 && await IsSwapStoredAsync(followed[0], cancellationToken)
            ? [.. stored, .. followed]
            : stored;
    }

    private static async Task<bool> HasNoOtherRowsAsync(
        MySqlSession session,
        TableCopy copy,
        CancellationToken cancellationToken
    )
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

    // If unbroken changes lead from the point to this run's RENAME, they are of this server, and have every row before it.
    private async Task<bool> IsSwapStoredAsync(TablePlan table, CancellationToken cancellationToken)
    {
        if ((source.Base ?? source).ReadAllChangesAsync is not { } read)
        {
            return false;
        }

        try
        {
            var swappedAt = clock.GetUtcNow();
            var changes = await new Poll(clock, s_timeout, TimeSpan.FromMilliseconds(500)).UntilAsync(
                () => read(MySqlFacts.SourceName, cancellationToken),
                found =>
                    found is not { Gap: null }
                    || found.Reached >= swappedAt
                    || clock.GetUtcNow() - found.Reached > s_timeout,
                cancellationToken
            );
            return changes is not null
                && await TableChanges
                    .ListAsync(changes, new Cascades(), cancellationToken)
                    .AnyAsync(IsSwap, cancellationToken);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            return false;
        }

        bool IsSwap(LoggedChange change) =>
            change.IsRenamed && change.Statement!.Contains(table.Old, StringComparison.Ordinal);
    }
}
