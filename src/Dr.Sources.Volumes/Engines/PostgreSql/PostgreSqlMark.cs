using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Engines.PostgreSql.Wal;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <inheritdoc cref="IServerLogin.StartMarkAsync" path="/summary"/>
internal sealed class PostgreSqlMark(PostgreSqlLogin login, CopyConnection connection) : IServerCopy
{
    private readonly WalLayout _layout = new(login.MajorVersion, login.State!.SegmentSize, login.State.PageSize);
    private long? _position;
    private bool _sharesClaim;
    private List<DatabaseTrait>? _traits;

    public DatabaseServer Server => login.Server;

    public bool IsReplica => login.State!.IsReplica;

    public IEnumerable<(string Volume, string Pattern)> Excluded => [];

    public IEnumerable<(string Volume, string Prefix)> Owned => BackupExclusions.OwnedBy(Server);

    // A restore fills a replica from its primary.
    public async Task<bool> MarkAsync(CancellationToken cancellationToken)
    {
        _position = IsReplica ? null : _layout.BeforeHeader(await connection.ReadPositionAsync(cancellationToken));
        return true;
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        if (!IsReplica)
        {
            // The server then writes all its WAL, and the follower stores that at once.
            await connection.QueryAsync("SELECT pg_switch_wal()", cancellationToken);
        }

        _traits = await connection.ReadTraitsAsync(cancellationToken);
        _sharesClaim = await OtherFiles.ExistAsync(Server, editors, cancellationToken);
    }

    public DatabaseMember? Complete(DatabaseMember? member) =>
        member is null ? null : member with { LogEnd = _position, SharesClaim = _sharesClaim, Traits = _traits };

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
