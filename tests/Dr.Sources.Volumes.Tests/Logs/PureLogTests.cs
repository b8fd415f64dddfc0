using Dr.History.Changes;
using Dr.Infrastructure.Hosts;
using Dr.Segments;
using Dr.Sources.Volumes.Engines.PostgreSql.Wal;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Tests.Logs;

public sealed class PureLogTests : IDisposable
{
    private static readonly DateTimeOffset s_start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly OpenSegment _open = new(
        new SegmentHeader
        {
            Cluster = ClusterName.Parse("prod"),
            Source = "shop.1",
            Chain = default,
            Number = 1,
            From = new("1", 100),
            To = new("1", 100),
            Since = s_start,
            Until = s_start,
            WrittenAt = s_start,
            By = new LinuxLeaseHolders().Current,
            KeepSeconds = 0,
        },
        new LogFacts(s_start, 1 << 20, [new(1, 100, "shop/db-0")]),
        "/nonexistent"
    );

    [Theory]
    [InlineData("shop/db-0", 1, 200, 1, true)]
    [InlineData("shop/db-0", 1, 208, 1, false)]
    [InlineData("shop/db-0", 1, 96, 1, false)]
    [InlineData("shop/db-0", 1, 200, -1, false)]
    [InlineData("shop/db-1", 1, 200, 1, false)]
    [InlineData("shop/db-1", 2, 900, 1, true)]
    [InlineData("shop/db-1", 3, 900, 1, false)]
    public void A_chain_continues_only_the_backups_of_its_own_history(
        string claim,
        long timeline,
        long end,
        int second,
        bool expected
    )
    {
        var facts = _open.Facts with { Branches = [.. _open.Facts.Branches, new(2, 200, "shop/db-1")] };
        var snapshot = new VolumeSnapshot
        {
            Name = claim,
            Volume = "",
            Uid = "",
            Node = "",
            IsPinned = true,
            Path = "",
            SnapshotPath = "",
            Snapshot = "",
            CapturedAt = At(second),
            Files = 0,
            Bytes = 0,
            AddedBytes = 0,
        };
        var database = new SnapshotDatabase("PostgreSQL", "", Consistency.Database)
        {
            Member = new("1", MemberRole.Primary) { Timeline = timeline, LogEnd = end },
        };

        Assert.Equal(expected, facts.Continues(new(snapshot, database)));
    }

    [Fact]
    public void A_history_leads_only_from_its_ancestors()
    {
        var history = new WalHistory(7, "1\t0/100\tno recovery target specified\n\n# note\n3\t1/0\tother\n");

        Assert.Equal([new(3, 0x100, "c"), new(7, 1L << 32, "c")], history.ForksAfter(1, "c")!);
        Assert.Empty(history.ForksAfter(7, "c")!);
        Assert.Null(history.ForksAfter(2, "c"));
        Assert.Equal((1, 3), (history.TimelineBefore(0x100), history.TimelineBefore(0x108)));
    }

    [Fact]
    public void A_time_is_confirmed_only_when_the_commits_that_were_not_yet_written_have_been_read()
    {
        var clock = new CommitClock(s_start, null);
        clock.Add(Poll(1, skew: 0) with { Inserted = 200 }, _open);

        clock.Confirm(_open);
        Assert.Equal(s_start, _open.Until);

        _open.SkipTo(200);
        clock.Confirm(_open);
        Assert.Equal(At(1), _open.Until);
    }

    [Fact]
    public void The_commits_of_a_moved_pod_are_dated_by_the_clock_of_the_node_that_wrote_them()
    {
        var clock = new CommitClock(At(-50), new(0, "", IsShutdown: false, s_start, TimeSpan.FromHours(1)));
        clock.Add(Poll(20, skew: -60), _open);

        Assert.Equal(At(5), clock.Convert(At(3605), 100, _open, At(21)));
        clock.Restarted();
        Assert.Equal(At(15), clock.Convert(At(-45), 100, _open, At(21)));
        Assert.Null(_open.Close(null).Header.Inexact);
    }

    [Fact]
    public void The_moments_around_a_step_of_the_clock_are_not_exact()
    {
        var clock = new CommitClock(s_start, null);
        clock.Add(Poll(1, skew: 0), _open);
        clock.Confirm(_open);
        clock.Add(Poll(2, skew: 30), _open);

        Assert.Equal(new TimeRange(At(1).AddMilliseconds(1), At(2)), _open.Close(null).Header.Inexact);
    }

    [Fact]
    public void A_destructive_commit_does_not_share_its_millisecond_with_an_earlier_one()
    {
        var first = _open.AddCommit(At(1).AddMicroseconds(100), isApart: false);

        Assert.Equal(first, _open.AddCommit(At(1).AddMicroseconds(200), isApart: false));
        Assert.Equal(first, DatabaseChanges.Before(_open.AddCommit(At(1).AddMicroseconds(300), isApart: true)));
        var later = Enumerable.Range(0, 50).Select(_ => _open.AddCommit(At(1), isApart: true)).ToList();
        Assert.Equal((first.AddMilliseconds(2), At(1).AddMilliseconds(10)), (later[0], later[^1]));
    }

    public void Dispose() => _open.Dispose();

    private static DateTimeOffset At(int second) => s_start.AddSeconds(second);

    private static WalPoll Poll(int second, int skew) => new(At(second), At(second), At(second + skew), 100, 100);
}
