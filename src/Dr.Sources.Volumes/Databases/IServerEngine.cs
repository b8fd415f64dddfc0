using Dr.Errors;
using Dr.Modules.Nodes;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that works with a running server.</summary>
internal interface IServerEngine
{
    /// <summary>The file names of its server's program.</summary>
    IReadOnlyList<string> Programs { get; }

    /// <summary>What its check needs of an image, apart from the usual directories of programs. Relative to the root.</summary>
    IReadOnlyList<string> OtherImagePaths => [];

    /// <summary>Whether its scripts need the server's files. Otherwise they also run for a server that is root in a container, as another user.</summary>
    bool NeedsServerUser => true;

    /// <summary>The data directory of a process, as that sees the path; null if it has none.</summary>
    /// <exception cref="DrException">The node does not answer, or the server has ended.</exception>
    Task<string?> FindDataAsync(ServerProcess process, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(process.Directory);

    /// <summary>Adds the server's other directories, its family, and what prevents its copy. It does not log in.</summary>
    /// <param name="placeOf">Finds the volume of a path that the server has; null if it is on none that is backed up.</param>
    /// <exception cref="DrException">The node does not answer, or the server has ended.</exception>
    Task<DatabaseServer> DescribeAsync(
        DatabaseServer server,
        Func<string, VolumePlace?> placeOf,
        CancellationToken cancellationToken
    );

    /// <summary>Logs in, and checks what the copy needs. Changes nothing.</summary>
    /// <exception cref="DrException">No login works, or the server cannot be copied while it runs.</exception>
    Task<IServerLogin> LogInAsync(DatabaseServer server, CancellationToken cancellationToken);
}

internal interface IServerLogin
{
    /// <summary>Names the engine and its version, and says how it is copied.</summary>
    string Method { get; }

    /// <inheritdoc cref="SnapshotDatabase.Version"/>
    string? Version { get; }

    /// <inheritdoc cref="SnapshotDatabase.Settings"/>
    IReadOnlyDictionary<string, string> DataSettings { get; }

    /// <summary>As the server reports it.</summary>
    DatabaseEngine Engine { get; }

    /// <summary>The copies of a group start in descending order of this, so that a replica can precede its primary.</summary>
    int Depth => 0;

    /// <summary>The same login, with what its copy must know about the other servers of its group.</summary>
    IServerLogin Among(IReadOnlyList<IServerLogin> group) => this;

    /// <inheritdoc cref="SnapshotDatabase.Member"/>
    /// <param name="group">The logins to all servers that are copied together with it, and its own.</param>
    DatabaseMember? MemberAmong(IReadOnlyList<IServerLogin> group) => null;

    /// <returns>Null if its files are copied like any others, because it recovers from each state that a crash can leave.</returns>
    /// <exception cref="DrException">The copy cannot start. Nothing is left behind.</exception>
    Task<IServerCopy?> StartAsync(SessionHost node, CancellationToken cancellationToken);

    /// <summary>
    /// Starts a copy that only finds the position of its log, as the <see cref="DatabaseMember.LogEnd"/> of
    /// <see cref="IServerCopy.Complete"/>. Only for an engine with a <see cref="DatabaseEngine.Log"/>.
    /// </summary>
    /// <inheritdoc cref="StartAsync" path="/exception"/>
    Task<IServerCopy> StartMarkAsync(SessionHost node, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{Engine.Name} has no log");

    /// <summary>Compares the temporary space that the copy needs with what Dr may use. Changes nothing.</summary>
    /// <param name="folder">Dr's directory on the node.</param>
    /// <returns>Null unless the copy is close to the limit.</returns>
    /// <exception cref="DrException">The copy does not fit.</exception>
    Task<SpaceWarning?> CheckSpaceAsync(NodeProgram node, string folder, CancellationToken cancellationToken) =>
        Task.FromResult<SpaceWarning?>(null);
}

internal sealed record SpaceWarning(string Message, string Hint);

/// <summary>
/// The copy of a server, from before restic reads its volumes until after that. Disposing it releases the server. After restic, each of
/// its steps runs for all servers of a group before the next one begins.
/// </summary>
/// <remarks>If a step throws a <see cref="DrException"/>, the snapshots are unusable.</remarks>
internal interface IServerCopy : IAsyncDisposable
{
    DatabaseServer Server { get; }

    /// <summary>What restic leaves out when it reads the volumes.</summary>
    IEnumerable<(string Volume, string Pattern)> Excluded { get; }

    /// <summary>Prefixes of the paths whose consistency this copy provides. All other files are those of the namespace's moment.</summary>
    IEnumerable<(string Volume, string Prefix)> Owned => Server.Parts.Values.Select(place => place.Prefix(""));

    /// <summary>Whether a file below <see cref="Owned"/> belongs to another program. Nothing copies it at one moment.</summary>
    bool IsForeign(string volume, string path) => false;

    /// <summary>Replicas take each step first, so that none ends after its primary.</summary>
    bool IsReplica => false;

    /// <summary>Completes the copy of its data files.</summary>
    Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Moves the moment of the copy to the present, in a few milliseconds. The last call counts.</summary>
    /// <returns>False if its engine cannot do that, so that the copy is older than the namespace's files.</returns>
    Task<bool> MarkAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Adjusts that moment to those of the other servers of the group.</summary>
    Task AlignAsync(IReadOnlyList<IServerCopy> group, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Adds what only the finished copy knows.</summary>
    DatabaseMember? Complete(DatabaseMember? member) => member;

    /// <summary>Completes the snapshots of its volumes.</summary>
    /// <param name="editors">By volume.</param>
    Task FinishAsync(IReadOnlyDictionary<string, SnapshotEditor> editors, CancellationToken cancellationToken);
}
