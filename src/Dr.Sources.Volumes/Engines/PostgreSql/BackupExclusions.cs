using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The files of a server in backup mode that restic or the rounds leave out. Pure.</summary>
internal static class BackupExclusions
{
    // What pg_basebackup leaves out. The server creates or ignores these when it starts.
    private static readonly string[] s_transient =
    [
        "postmaster.pid",
        "postmaster.opts",
        "tablespace_map",
        "pg_dynshmem/*",
        "pg_notify/*",
        "pg_serial/*",
        "pg_snapshots/*",
        "pg_stat_tmp/*",
        "pg_subtrans/*",
    ];

    // How the names in a data directory begin that belong to the server, or decide its role.
    private static readonly string[] s_own =
    [
        "base/",
        "global/",
        "pg_",
        "postmaster.",
        "postgresql.",
        "backup_label",
        "tablespace_map",
        "standby.signal",
        "recovery.",
        "patroni.",
    ];

    /// <summary>See <see cref="IServerCopy.Owned"/>. Its data directory and the location of a tablespace may also have the files of an application.</summary>
    public static IEnumerable<(string Volume, string Prefix)> OwnedBy(DatabaseServer server) =>
        server.Parts.SelectMany(part => PrefixesIn(part.Key).Select(part.Value.Prefix));

    public static IEnumerable<(string Volume, string Pattern)> Of(DatabaseServer server, VolumePlace wal) =>
        [
            .. s_transient.Select(server.Data.Matching),
            .. server
                .Parts.Values.Where(place => place == server.Data || place.Volume != server.Data.Volume)
                .SelectMany(place => new[] { place.Matching("**/pgsql_tmp*"), place.Matching("**/pg_internal.init*") }),
            wal.Matching("[0-9A-F]???????????????????????*"),
            wal.Matching("xlogtemp.*"),
            wal.Matching("archive_status/*"),
        ];

    private static string[] PrefixesIn(string part) =>
        part.Split('/') switch
        {
            ["."] => s_own,
            ["pg_tblspc", _] => ["PG_"],
            _ => [""],
        };
}
