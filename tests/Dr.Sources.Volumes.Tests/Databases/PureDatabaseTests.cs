using System.Text;
using Dr.Errors;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Engines.PostgreSql;

namespace Dr.Sources.Volumes.Tests.Databases;

public sealed class PureDatabaseTests
{
    private const long Segment = 16 << 20;

    private static readonly string[] s_wal =
    [
        "0000000100000000000000FE",
        "0000000100000000000000FF",
        "0000000100000000000000FF.00000028.backup",
        "00000002.history",
        "000000020000000100000000",
        "000000020000000100000001",
    ];

    [Fact]
    public void A_range_of_WAL_has_its_segments_on_every_timeline_and_none_after_its_end() =>
        Assert.Equal(
            [s_wal[1], s_wal[3], s_wal[4]],
            new WalRange((0xFF * Segment) + 40, 0x101 * Segment, Segment).Select(s_wal)
        );

    [Fact]
    public void A_range_of_WAL_with_a_missing_segment_is_refused() =>
        Assert.Throws<SourceUnavailableException>(() =>
            new WalRange(0xFE * Segment, (0x101 * Segment) + 1, Segment).Select(s_wal.Except([s_wal[4]]))
        );

    [Fact]
    public void In_a_point_without_a_list_databases_are_recognized_by_their_names() =>
        Assert.Equal(
            ["SQLite app.db", "MariaDB db", "PostgreSQL pg"],
            BuiltInEngines
                .Catalog.Guess([
                    ("app.db", 4096),
                    ("notes.db", 7),
                    ("disk.img", 4096),
                    ("db/ibdata1", 1),
                    ("db/aria_log_control", 1),
                    ("pg/global/pg_control", 1),
                ])
                .Select(found => $"{found.Engine.Name} {found.Path}")
        );

    [Theory]
    [InlineData("MySQL 8.4.2", "ibdata1=", "#innodb_redo/#ib_redo9=\0\0MySQL 8.4.2\0")]
    [InlineData(
        "MariaDB 10.11.2",
        "aria_log_control=",
        "ibdata1=",
        "ib_logfile0=MariaDB 10.6.9",
        "mysql_upgrade_info=10.11.2-MariaDB"
    )]
    [InlineData("PostgreSQL 17", "global/pg_control=", "PG_VERSION=17\n", "base/1/PG_VERSION=3\n")]
    [InlineData("PostgreSQL ", "global/pg_control=", "PG_VERSION=$(reboot)")]
    [InlineData("LevelDB ", "MANIFEST-000000=")]
    [InlineData("RocksDB ", "MANIFEST-000005=", "OPTIONS-000007=")]
    [InlineData("Redis ", "appendonly.aof=*2")]
    [InlineData("Redis 6.2.6", "dump.rdb=REDIS0009?\tredis-ver?6.2.6?")]
    [InlineData(
        "Valkey 9.0.3",
        "dump.rdb=REDIS0009?\tredis-ver?6.2.6?",
        "log/a.1.base.rdb=VALKEY080?\nvalkey-ver?9.0.3?",
        "log/a.1.incr.aof="
    )]
    [InlineData("", "pg_control=", "MANIFEST-1.txt=", "short=SQLite")]
    public void The_first_bytes_of_some_files_show_the_engine_and_its_version(string expected, params string[] files)
    {
        var samples = files
            .Select(file => file.Split('=', 2))
            .Select(pair => new FileSample($"db/{pair[0]}", 512, Encoding.ASCII.GetBytes(pair[1])));

        var found = BuiltInEngines.Catalog.Recognize(samples);

        Assert.Equal(
            expected,
            string.Join(", ", found.Select(database => $"{database.Engine.Name} {database.Version}"))
        );
        Assert.All(found, database => Assert.Equal("db", database.Path));
    }

    [Fact]
    public void The_names_that_points_store_for_the_engines_stay_the_same() =>
        Assert.Superset(
            new HashSet<string>
            {
                "PostgreSQL",
                "MySQL",
                "MariaDB",
                "SQLite",
                "MongoDB",
                "Redis",
                "Valkey",
                "bbolt",
                "RocksDB",
                "LevelDB",
            },
            BuiltInEngines.Catalog.All.Select(engine => engine.Name).ToHashSet()
        );

    [Theory]
    [InlineData(new string[0], false)]
    [InlineData(new[] { "app.db-shm", "app.db2", "" }, false)]
    [InlineData(new[] { "app.db-wal" }, true)]
    [InlineData(null, true)]
    public void A_database_counts_as_changed_unless_the_listings_show_that_it_is_not(
        string[]? changed,
        bool hasChanged
    ) =>
        Assert.Equal(
            hasChanged,
            new FileScan([], changed).HasChanged(BuiltInEngines.Catalog.Named("SQLite"), "app.db")
        );
}
