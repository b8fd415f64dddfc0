using Dr.Application.Status;
using Dr.Proofs;
using Dr.Service.Pages;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Proving;

namespace Dr.Sources.Volumes.Tests;

public sealed class ReplicatedStatusTests
{
    private readonly List<DatabaseStatus> _entries = EntriesOf(
        Server("db-0", "1", MemberRole.Replica),
        Server("alone", "2", MemberRole.Primary),
        Server("db-1", "1", MemberRole.Primary),
        Server("db-2", "1", MemberRole.Replica)
    );

    [Fact]
    public void Members_are_listed_below_one_database()
    {
        var lines = ListedDatabase.Of(_entries).SelectMany(database => database.ToLines());

        Assert.Equal(
            ["shop/db-1:/pg", "  primary", "  replica", "  replica", "shop/alone:/pg"],
            lines.Select(line => line.Label)
        );
        Assert.Equal(new DatabaseMembership("shop/db-1:/pg", "replica"), _entries[0].Member);
        Assert.Null(_entries[1].Member);
    }

    [Fact]
    public void The_problem_of_each_member_is_shown()
    {
        _entries[0] = _entries[0] with { Failure = new(default, default) };
        _entries[3] = _entries[3] with { NotChecked = new("no space", "free some space", default) };

        var terminal = string.Join('\n', ListedDatabase.Of(_entries)[0].ToLines());
        var page = $"{DatabaseTable.Of(_entries)}";

        Assert.All(
            [terminal, page],
            text =>
                Assert.Matches(
                    "(?s)3 members, 1 DAMAGED, 1 NOT CHECKED.*db-0.*DAMAGED in.*db-2.*NOT CHECKED: no space",
                    text
                )
        );
        Assert.Contains("free some space", page, StringComparison.Ordinal);
        Assert.Equal(2, page.AsSpan().Count("scope=\"row\""));
    }

    private static List<DatabaseStatus> EntriesOf(params VolumeSnapshot[] snapshots) =>
        [.. StoredDatabase.RowsOf(new(snapshots, 0), BuiltInEngines.Catalog).Select(new DatabaseHistory([]).StatusOf)];

    private static VolumeSnapshot Server(string claim, string group, MemberRole role) =>
        PlanningTests.Snapshot(claim, "node1") with
        {
            Databases = [new("PostgreSQL", "pg", Consistency.Database) { Member = new(group, role) }],
        };
}
