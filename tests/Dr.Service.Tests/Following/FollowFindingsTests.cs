using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Leases;
using Dr.Segments;
using Dr.Service.Following;

namespace Dr.Service.Tests.Following;

public sealed class FollowFindingsTests
{
    private static readonly ClusterName s_cluster = ClusterName.Parse("production");
    private static readonly ContinuousOptions s_options = new(TimeSpan.FromSeconds(10), TimeSpan.FromDays(7));

    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider _clock = new(
        new DateTimeOffset(2026, 11, 22, 2, 0, 0, TimeSpan.Zero)
    );
    private readonly FollowTracker _tracker = new();
    private readonly FollowObserver _observer;
    private int _backups;

    public FollowFindingsTests()
    {
        _tracker.Add(new FollowStatus(s_cluster, "etcd", _clock.GetUtcNow()));
        _observer = new FollowObserver(
            s_cluster,
            "etcd",
            _tracker,
            () => _backups++,
            () => { },
            _clock,
            Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance
        );
    }

    [Fact]
    public void Lag_is_reported_with_its_cause_until_a_segment_is_stored()
    {
        _observer.Failed(new IOException("the disk is full"));
        Assert.Empty(Findings());

        _clock.Advance(TimeSpan.FromMinutes(3));
        Assert.EndsWith("the disk is full", Assert.Single(Findings()).Message, StringComparison.Ordinal);

        _observer.Seen(Segment(), isOwn: true);
        Assert.Empty(Findings());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stopped_replica_lags_with_its_cause_although_segments_are_stored(bool isMomentUnknown)
    {
        var until = isMomentUnknown ? SegmentHeader.UnknownTime : _clock.GetUtcNow();
        _clock.Advance(TimeSpan.FromMinutes(3));
        var replica = new ReplicaState { ReadUntil = _clock.GetUtcNow(), Problem = "replication is stopped" };

        _observer.Seen(Segment() with { Until = until, Replica = replica }, isOwn: true);

        Assert.EndsWith(replica.Problem, Assert.Single(Findings()).Message, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromMinutes(3), _tracker.All[0].Lag(_clock.GetUtcNow()));
    }

    [Fact]
    public void A_gap_outlasts_the_new_chain_for_an_hour_and_requests_for_a_point_slow_down()
    {
        _observer.Seen(Segment() with { Gap = "etcd was compacted" }, isOwn: true);
        for (var second = 0; second < 100; second++)
        {
            _observer.NeedsPoint();
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        _observer.Seen(Segment(), isOwn: true);
        Assert.Equal((3, "continuous.gap"), (_backups, Assert.Single(Findings()).Code));

        _clock.Advance(TimeSpan.FromHours(1));
        _observer.Seen(Segment(), isOwn: true);
        Assert.Empty(Findings());
    }

    private List<Finding> Findings() => [.. FollowFindings.Of(_tracker.All[0], s_options, _clock.GetUtcNow())];

    private SegmentHeader Segment() =>
        new()
        {
            Cluster = s_cluster,
            Source = "etcd",
            Chain = RecoveryPointId.Parse("20261122T020000Z-7f3a9c"),
            Number = 1,
            From = new LogPosition("a", 1),
            To = new LogPosition("a", 1),
            Since = _clock.GetUtcNow(),
            Until = _clock.GetUtcNow(),
            WrittenAt = _clock.GetUtcNow(),
            By = new LeaseHolder("here", "", 1, 1),
            KeepSeconds = 1,
        };
}
