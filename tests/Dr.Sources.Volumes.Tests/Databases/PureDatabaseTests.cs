using Dr.Errors;
using Dr.Sources.Volumes.Databases;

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

    [Theory]
    [InlineData(999, "", "--regid=998 --groups=5,6 --setuid=999")]
    [InlineData(0, "", null)]
    [InlineData(999, "0 900 200\n", " --setuid=99 --setgid=98")]
    public void A_program_in_a_container_gets_the_user_of_its_server_unless_that_is_root(
        int user,
        string map,
        string? options
    )
    {
        var status = $"Uid:\t1\t{user}\t1\t1\nGid:\t2\t998\t2\t2\nGroups:\t5 6 \n";

        var identity = ProcessIdentity.Of(status, map, map, isContainer: true);

        Assert.Equal(options, identity is var (groups, setuid) ? $"{groups} {setuid}" : null);
    }

    [Fact]
    public void In_a_point_without_a_list_databases_are_recognized_by_their_names() =>
        Assert.Equal(
            ["SQLite app.db", "MariaDB db", "PostgreSQL pg"],
            FileScan
                .OfNames([
                    ("app.db", 4096),
                    ("notes.db", 7),
                    ("disk.img", 4096),
                    ("db/ibdata1", 1),
                    ("db/aria_log_control", 1),
                    ("pg/global/pg_control", 1),
                ])
                .Select(found => $"{found.Engine} {found.Path}")
        );

    [Theory]
    [InlineData("unchanged", false)]
    [InlineData("changed app.db-shm", false)]
    [InlineData("changed app.db-wal", true)]
    [InlineData("", true)]
    public void A_database_counts_as_changed_unless_the_listings_show_that_it_is_not(string line, bool hasChanged) =>
        Assert.Equal(hasChanged, FileScan.Parse([line]).HasChanged("SQLite", "app.db"));
}
