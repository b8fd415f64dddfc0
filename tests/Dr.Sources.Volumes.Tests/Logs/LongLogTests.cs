using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Pipelines.Age;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>Plans and reads a log whose headers are too many to read. Segment N has the second N, with two commits of one byte each.</summary>
public sealed class LongLogTests : IAsyncLifetime
{
    private const int Count = 1_500;
    private const string Stream = "shop.0123456789ab";

    // Three searches, a listing and the notes of one segment.
    private const int RequestsOfPlan = 60;

    private static readonly LogPlace s_backup = new(1, 20);

    private readonly PointFixture _points = new();
    private readonly CountingObjectStore _store;
    private readonly StoredLogs _logs;
    private readonly DateTimeOffset _start;
    private OpenSegment _open;
    private SegmentHeader? _last;

    public LongLogTests()
    {
        _store = new(_points.Store);
        _logs = new(new(_store, _points.Layout, [_points.SigningKey.Public]), [_points.Identity], Path.GetTempPath());
        _start = _points.Clock.GetUtcNow();
        var header = new SegmentHeader
        {
            Cluster = _points.Layout.Cluster,
            Source = Stream,
            Chain = RecoveryPointId.New(_start, null, _points.Random),
            Number = 1,
            From = new("1", 0),
            To = new("1", 0),
            Since = _start,
            Until = _start,
            WrittenAt = _start,
            By = new LinuxLeaseHolders().Current,
            KeepSeconds = 0,
        };
        _open = new(header, new(_start, 1 << 20, [new(1, 0, "shop/db")]), Path.GetTempPath());
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await AppendAsync(Count, _points.Identity.Recipient);

    public ValueTask DisposeAsync()
    {
        _open.Dispose();
        _points.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(1_200.5, 2_401)]
    [InlineData(1_200.0, 2_400)]
    [InlineData(777.9, 1_556)]
    [InlineData(null, 2 * Count)]
    public async Task A_replay_reads_each_segment_with_one_request(double? seconds, int end)
    {
        var time = seconds is null ? (DateTimeOffset?)null : _start.AddSeconds(seconds.Value);

        var (path, damage) = await ReadPathAsync(time);
        var replay = (await _logs.PlanAsync(path!, s_backup, time, Cancellation))!;

        Assert.Null(damage);
        Assert.Equal(end, await _logs.CountAsync(path!, time ?? DateTimeOffset.MaxValue, Cancellation));
        Assert.InRange(_store.TakeCount(), 1, RequestsOfPlan);
        var prefetched = new PrefetchedLogs();
        await prefetched.VerifyAsync(_logs, replay, Path.GetTempPath(), Cancellation);
        await prefetched.VerifyAsync(_logs, replay, Path.GetTempPath(), Cancellation);
        var input = new LogInput(_logs, replay) { Prefetched = prefetched };
        var expected = Enumerable.Range(20, end - 20).Select(offset => (byte)offset);
        Assert.Equal(expected, await BytesAsync(input));
        Assert.Equal(replay.Segments.Last - replay.Segments.First + 2, _store.TakeCount());
        Assert.Equal(expected, await BytesAsync(input));
    }

    [Fact]
    public async Task The_log_of_a_capture_is_checked_by_a_listing()
    {
        var replay = await PlanAllAsync();
        _store.TakeCount();

        await _logs.VerifyAsync(replay, Cancellation);

        Assert.InRange(_store.TakeCount(), 1, 5);
        await _points.Store.DeleteAsync(KeyOf(701), Cancellation);
        await Assert.ThrowsAsync<IntegrityException>(() => _logs.VerifyAsync(replay, Cancellation));
    }

    [Fact]
    public async Task A_path_ends_before_a_missing_segment()
    {
        await _points.Store.DeleteAsync(KeyOf(701), Cancellation);

        var (path, damage) = await ReadPathAsync(null);

        Assert.NotNull(damage);
        Assert.Equal(700, path!.Last.Number);
        Assert.Null((await ReadPathAsync(_start.AddSeconds(700))).Damage);
    }

    [Fact]
    public async Task A_damaged_header_that_the_plan_has_not_read_fails_the_replay()
    {
        await _points.Store.DeleteAsync(KeyOf(701), Cancellation);
        await _points.Store.PutAsync(
            KeyOf(701),
            new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(1)),
            Cancellation
        );
        var replay = await PlanAllAsync();

        await Assert.ThrowsAsync<IntegrityException>(() =>
            new PrefetchedLogs().VerifyAsync(_logs, replay, Path.GetTempPath(), Cancellation)
        );
    }

    [Fact]
    public async Task Segments_for_another_identity_in_the_middle_refuse_the_plan()
    {
        using var other = Identity.New(_points.Random);
        await AppendAsync(1, other.Recipient);
        await AppendAsync(Count, _points.Identity.Recipient);

        await Assert.ThrowsAsync<KeyException>(PlanAllAsync);
    }

    private static async Task<byte[]> BytesAsync(LogInput input)
    {
        using var output = new MemoryStream();
        await input.WriteAsync(output, Cancellation);
        return output.ToArray();
    }

    private ObjectKey KeyOf(long number) => _points.Layout.Segment(Stream, _last!.Chain, number);

    private async Task<LogReplay> PlanAllAsync() =>
        (await _logs.PlanAsync((await ReadPathAsync(null)).Path!, s_backup, null, Cancellation))!;

    private async Task<(LogPath? Path, IntegrityException? Damage)> ReadPathAsync(DateTimeOffset? time)
    {
        var chains = await StoredChain.ListAsync(_logs.Segments, Stream, null, Cancellation);
        return await _logs.ReadPathAsync(chains[0], s_backup, time, Cancellation);
    }

    private async Task AppendAsync(int count, Recipient recipient)
    {
        var signer = new SegmentSigner(
            _points.Store,
            _points.Layout,
            _points.SigningKey,
            [recipient],
            _points.Random,
            () => new MemoryStream()
        );
        for (var index = 0; index < count; index++)
        {
            using var closed = _open;
            foreach (var milliseconds in new[] { 300, 700 })
            {
                closed.Data.WriteByte((byte)closed.Position);
                closed.Advance(closed.Position + 1);
                closed.AddCommit(closed.Until.AddMilliseconds(milliseconds), isApart: false);
            }

            closed.Confirm(closed.Until.AddSeconds(1));
            (var header, _open) = closed.Close(null);
            header = header with
            {
                Previous = _last?.OwnDigest,
                SealedTo = _last?.SealedTo,
                SealedSince = _last?.SealedSince,
            };
            _last = await signer.PutAsync(header, closed.Data, Cancellation);
        }
    }
}
