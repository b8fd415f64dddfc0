using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>A database in a point, with the snapshot that has its file or its data directory.</summary>
internal sealed record StoredDatabase(VolumeSnapshot Snapshot, SnapshotDatabase Database, DatabaseEngine Engine)
{
    private const string Separator = ":/";

    /// <summary><c>NAMESPACE/CLAIM:/PATH</c>.</summary>
    public string Name => NameOf(Snapshot, Database);

    /// <summary>Null until its files are listed.</summary>
    public long? Bytes { get; init; }

    /// <summary>What is replayed onto it before its check; null for nothing.</summary>
    public LogInput? Log { get; init; }

    /// <summary>The verdict of every proof if none is expected to check it; otherwise null.</summary>
    public EngineVerdict? Exemption =>
        this switch
        {
            { Snapshot.IgnoresDatabases: true } => EngineVerdict.NotChecked(
                "volumes.ignoreDatabases in dr.yaml lists its volume",
                ""
            ),
            { Snapshot.MayBeInconsistent: true, Database.Consistency: Consistency.Changed } => EngineVerdict.NotChecked(
                "it is not consistent, and volumes.acknowledgeInconsistent in dr.yaml lists its volume",
                ""
            ),
            { Engine.Check: null } => EngineVerdict.NotChecked(
                $"Dr has no check for {Database.Engine}",
                "restore its claim under another name from time to time, and check it with its own tools"
            ),
            _ => null,
        };

    public ProofRow Row =>
        new(Name, SourceProofState.NotTried, IsData: false, Exemption?.Reason ?? "not checked yet")
        {
            PartOf = VolumesFacts.Source,
            Database = new(Database.Engine, VolumeSnapshot.Describe(Database.Consistency))
            {
                Version = Database.Version,
                Bytes = Bytes,
                Exemption = Exemption?.Reason,
            },
        };

    /// <summary>Its own directory or files, and then its other directories.</summary>
    public IEnumerable<(string Claim, string Path)> Places =>
        Engine
            .PathsOf(Database.Path)
            .Select(path => (Snapshot.Name, path))
            .Concat((Database.Parts ?? []).Select(part => (part.Claim, part.Path)));

    /// <summary>Those that the backup has recorded.</summary>
    public static IEnumerable<StoredDatabase> Of(VolumesFacts facts, EngineCatalog engines) =>
        from snapshot in facts.Snapshots
        from database in snapshot.Databases ?? []
        where database.PartOf is null
        select new StoredDatabase(snapshot, database, engines.Named(database.Engine));

    /// <summary>Their rows, with the place of each in its replicated database.</summary>
    public static IEnumerable<ProofRow> RowsOf(VolumesFacts facts, EngineCatalog engines)
    {
        var members = DatabaseGroups
            .Of(facts.Snapshots)
            .Where(servers => servers.Count > 1)
            .SelectMany(servers => servers, (servers, server) => (Server: server, First: servers[0]))
            .ToLookup(
                pair => NameOf(pair.Server.Snapshot, pair.Server.Database),
                pair => MembershipOf(pair.Server, pair.First)
            );
        return Of(facts, engines)
            .Select(stored =>
                stored.Row with
                {
                    Database = stored.Row.Database! with
                    {
                        Member = members[stored.Name].FirstOrDefault(),
                        CapturedAt = stored.Snapshot.CapturedAt,
                        LogEnd = stored.Database.Member?.LogEnd,
                        HasSql = stored.Engine.Client is not null,
                    },
                }
            );
    }

    /// <summary>Those of the last proof that the backup has not recognized. If their files are still there, damage may be the reason.</summary>
    public static IEnumerable<StoredDatabase> Unrecognized(
        VolumesFacts facts,
        DatabaseHistory history,
        EngineCatalog engines
    ) =>
        from earlier in history.Current.ExceptBy(
            Of(facts, engines).Select(database => database.Name),
            earlier => earlier.Name
        )
        where earlier.LastPassed is not null || earlier.Failure is not null
        let words = earlier.Name.Split(Separator, 2)
        from snapshot in facts.Snapshots
        where snapshot.Name == words[0]
        select new StoredDatabase(
            snapshot,
            new(earlier.Engine, words[1], Consistency.Unknown) { Version = earlier.Version },
            engines.Named(earlier.Engine)
        );

    /// <summary>For a snapshot of a release that recorded none: those that the names of its files suggest.</summary>
    public static IEnumerable<StoredDatabase> Guess(
        VolumeSnapshot snapshot,
        IEnumerable<SnapshotFile> files,
        EngineCatalog engines
    ) =>
        from found in engines.Guess(files.Select(file => (file.Path, file.Size)))
        select new StoredDatabase(snapshot, new(found.Engine.Name, found.Path, Consistency.Unknown), found.Engine);

    private static string NameOf(VolumeSnapshot snapshot, SnapshotDatabase database) =>
        $"{snapshot.Name}{Separator}{database.Path}";

    private static DatabaseMembership MembershipOf(StoredServer server, StoredServer first) =>
        new(
            NameOf(first.Snapshot, first.Database),
            server.Member.Role switch
            {
                MemberRole.Primary => server == first ? "primary" : "former primary",
                MemberRole.Replica => "replica",
                _ => "peer",
            }
        );
}
