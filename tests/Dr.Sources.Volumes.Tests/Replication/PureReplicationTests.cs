using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Engines.PostgreSql;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests.Replication;

public sealed class PureReplicationTests
{
    // A server is CLAIM ROLE TIMELINE, and may be `stopped` or have `patroni`. All have the same system identifier.
    [Theory]
    [InlineData("a/db-0 Replica 2, a/db-1 Primary 2", "a/db-1 a/db-0")]
    [InlineData("a/primary Primary 1, a/read-0 Replica 1", "a/primary a/read-0")]
    [InlineData("a/db-0 Primary 1, b/db-1 Replica 1", "a/db-0, b/db-1")]
    [InlineData("a/db-0 Primary 1 stopped patroni, a/db-1 Primary 2 patroni", "a/db-1 a/db-0")]
    [InlineData("a/shard-0 Primary 1 stopped, a/shard-1 Primary 2", "a/shard-1, a/shard-0")]
    [InlineData("a/db-0 Primary 1 patroni, a/db-1 Primary 2 patroni", "a/db-1, a/db-0")]
    [InlineData("a/db-0 Primary 1 stopped, a/db-1 Replica 2", "a/db-0, a/db-1")]
    [InlineData("a/copy-0 Primary 2, a/db-0 Replica 1", "a/copy-0, a/db-0")]
    [InlineData("a/copy-0 Primary 1, a/db-0 Primary 1, a/db-1 Replica 1", "a/copy-0, a/db-0 a/db-1")]
    [InlineData("a/copy Primary 1, a/db Primary 1, a/read Replica 1", "a/copy, a/db, a/read")]
    [InlineData("a/db-1 Peer 0, a/db-0 Peer 0", "a/db-0 a/db-1")]
    public void A_server_is_filled_only_from_the_primary_that_it_belongs_to(string servers, string expected)
    {
        var groups = DatabaseGroups.Of(servers.Split(", ").Select(server => SnapshotOf(server.Split(' '))));

        Assert.Equal(
            expected,
            string.Join(", ", groups.Select(group => string.Join(' ', group.Select(server => server.Snapshot.Name))))
        );
    }

    [Fact]
    public void The_next_timeline_is_used_only_if_the_files_of_all_members_show_the_last_one()
    {
        var day = TimeSpan.FromDays(1);

        Assert.Equal(6, TimelineNumbers.Choose(2, [4, 5], day));
        Assert.InRange(TimelineNumbers.Choose(2, [4, 0], day), 1440, 2000);
        Assert.InRange(TimelineNumbers.Choose(7, [4, 5], day), 1440, 2000);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(400)]
    public void Without_files_a_later_restore_leaves_room_for_the_failovers_after_an_earlier_one(int days)
    {
        var earlier = TimelineNumbers.Choose(1, [0], TimeSpan.FromDays(days));
        var later = TimelineNumbers.Choose(1, [0], TimeSpan.FromDays(days) + TimeSpan.FromMinutes(10));

        Assert.InRange(later, earlier + 10, 21_000);
    }

    [Theory]
    [InlineData("postgres", ClaimWorkloads.DefaultPrefix + "library/postgres:latest")]
    [InlineData(ClaimWorkloads.DefaultPrefix + "postgres:16", ClaimWorkloads.DefaultPrefix + "library/postgres:16")]
    [InlineData("bitnami/postgresql:17", ClaimWorkloads.DefaultPrefix + "bitnami/postgresql:17")]
    [InlineData("images:5000/db", "images:5000/db:latest")]
    [InlineData("lab.invalid/db:1@sha256:00", "lab.invalid/db@sha256:00")]
    public void An_image_gets_the_name_that_containerd_has_for_it(string image, string expected) =>
        Assert.Equal(expected, ClaimWorkloads.FullNameOf(image));

    private static VolumeSnapshot SnapshotOf(string[] words) =>
        new()
        {
            Name = words[0],
            Volume = "",
            Uid = "",
            Node = "",
            IsPinned = true,
            Path = "",
            SnapshotPath = "",
            Snapshot = "",
            CapturedAt = default,
            Files = 0,
            Bytes = 0,
            AddedBytes = 0,
            Databases =
            [
                new("PostgreSQL", "", words.Contains("stopped") ? Consistency.Unchanged : Consistency.Database)
                {
                    Member = new("1", Enum.Parse<MemberRole>(words[1]))
                    {
                        Scope = words.Contains("patroni") ? "db" : null,
                        Timeline = long.Parse(words[2], provider: null),
                    },
                },
            ],
        };
}
