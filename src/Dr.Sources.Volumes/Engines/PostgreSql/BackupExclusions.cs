using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The files that restic leaves out while a server is in backup mode. Pure.</summary>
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
}
