using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Recovery.Definitions;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Builds a table's secondary indexes as soon as its last artifact is loaded, while its pages are in the buffer pool and other tables
/// are loading. <see cref="IndexAction"/> reads the same journal, and builds the indexes that are still missing.
/// </summary>
/// <param name="left">The artifacts that are not loaded yet.</param>
internal sealed class EarlyIndexes(IReadOnlyList<IndexScript> scripts, IEnumerable<PlannedLoad> left)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Schema, string Table), int> _partsLeft = left.SelectMany(load =>
            load.Facts.Parts.Select(part => (load.Schema.Target, part.Table))
        )
        .CountBy(table => table)
        .ToDictionary();

    /// <summary>Builds the indexes of the tables that this artifact has completed.</summary>
    /// <exception cref="DatabaseException">The server stayed unreachable.</exception>
    public async Task BuildAfterAsync(PlannedLoad loaded, RetryingLoad retrying, CancellationToken cancellationToken)
    {
        var tables = Complete(loaded).Select(DefinitionStatement.Of).ToHashSet(StringComparer.Ordinal);
        // After a server crash, non-transactional tables are repaired and loaded again, so their indexes wait for the end of the load.
        if (loaded.IsPlain || scripts.FirstOrDefault(script => script.Schema == loaded.Schema) is not { } script)
        {
            return;
        }

        foreach (var index in script.Run.Left(script.Indexes.Where(index => tables.Contains(index.What)), script.Done))
        {
            await retrying.RunAsync(
                loaded.Schema.Target,
                session => TryBuildAsync(script.Run, session, index, cancellationToken),
                cancellationToken
            );
        }
    }

    private List<string> Complete(PlannedLoad loaded)
    {
        lock (_gate)
        {
            var tables = loaded.Facts.Parts.Select(part => part.Table);
            return [.. tables.Where(table => --_partsLeft[(loaded.Schema.Target, table)] == 0)];
        }
    }

    private static async Task TryBuildAsync(
        DefinitionRun run,
        MySqlSession session,
        DefinitionStatement index,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await run.RunAsync(session, index, cancellationToken);
        }
        catch (DatabaseException exception) when (!ServerRestartWait.IsAway(exception))
        {
            // A rejected index must not keep other tables from being loaded. The index step runs it again and reports the error.
        }
    }
}
