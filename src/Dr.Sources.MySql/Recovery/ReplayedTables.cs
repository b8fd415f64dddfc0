using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Runs;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Tables as of a moment. Only a server can replay the changes, so the database is restored in a sandbox and captured again.</summary>
internal static class ReplayedTables
{
    /// <returns>The source itself if it has no changes to replay.</returns>
    /// <exception cref="DrException">This machine has no database server, or the replay failed.</exception>
    public static async Task<RestoreSource.FromPoint> CaptureAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var scripts = new PointScripts(source);
        return scripts.Replay is { } replay && replay.End > replay.Start
            ? await source.Sandbox!.CaptureAsync(
                MySqlFacts.SourceName,
                (served, _) => SourceOf(served.Inventory.RequiredMySql),
                progress,
                cancellationToken
            )
            : source;

        MySqlSource SourceOf(MySqlInventory server) =>
            new(
                new MySqlConnectionOptions { Socket = server.Socket, User = server.User },
                new MySqlCaptureOptions { Schemas = scripts.Facts.Schemas },
                _ => null,
                new Progress<RunEvent>(),
                clock
            );
    }
}
