using Dr.Errors;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that follows the log of a primary, and replays it in a proof.</summary>
internal interface IEngineLog
{
    /// <summary>Logs in unless it has a login, and reads its present <see cref="DatabaseServer.Member"/>.</summary>
    /// <exception cref="DrException">It does not answer, or its log cannot be followed.</exception>
    Task<DatabaseServer> IdentifyAsync(DatabaseServer server, CancellationToken cancellationToken);

    /// <param name="cacheFile">A private file that it may keep between runs.</param>
    ILogSource CreateSource(LogWriter log, string cacheFile, TimeProvider clock);

    /// <summary>Replays the bytes of a file onto a restored database, as a restore does.</summary>
    /// <param name="file">In its folder.</param>
    Task<EngineVerdict> ReplayAsync(
        RestoredDatabase database,
        LogReplay replay,
        string file,
        CancellationToken cancellationToken
    );
}

/// <summary>Reads the log of one database from whichever server is its primary.</summary>
internal interface ILogSource
{
    /// <summary>Begins or continues a chain, and returns when the server has ended.</summary>
    /// <param name="server">From <see cref="IEngineLog.IdentifyAsync"/>.</param>
    /// <exception cref="GapException">The chain cannot be continued.</exception>
    /// <exception cref="DrException">The server or its node has failed.</exception>
    Task FollowAsync(DatabaseServer server, CancellationToken cancellationToken);
}
