using Dr.Core.Tests.Copies;
using Dr.Errors;
using Dr.Manifests;
using Dr.Segments;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Segments;

/// <summary>Plans and reads a chain that is too long for a preview to verify.</summary>
public sealed class LongChainTests : IAsyncLifetime
{
    private const int Count = 2_500;

    // Not in the sample, which has every 39th segment and the last 64.
    private const int Unsampled = 1_300;

    private readonly CopyFixture _fixture = new();
    private readonly CountingObjectStore _store;
    private readonly SegmentChainWriter _writer;
    private RecoveryPoint _point = null!;
    private SegmentCache? _cache;

    public LongChainTests() => (_store, _writer) = (new(_fixture.Source), new(_fixture.Points));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _point = await _fixture.PointAsync();
        await _writer.AppendAsync(Count, hasChange: number => number % 10 == 0);
    }

    [Fact]
    public async Task A_preview_reads_a_sample_and_then_each_segment_once()
    {
        var moments = new RestoreMoment[] { new(), new(_point.CompletedAt.AddSeconds(20_005)), new(Offset: 151) };
        foreach (var (moment, end) in moments.Zip([251L, 201, 151]))
        {
            var full = await PlanAsync(moment, isPreview: false);
            _store.TakeCount();
            var preview = await PlanAsync(moment, isPreview: true);
            Assert.InRange(_store.TakeCount(), 1, 180);

            Assert.Equal((end, 0), (full.End, full.UnreadSegments));
            Assert.Equal((end, full.Reached), (preview.End, preview.Reached));
            Assert.InRange(preview.UnreadSegments, 1_000, Count);
            Assert.InRange(preview.PlainSize, full.PlainSize / 2, full.PlainSize * 2);
            Assert.Equal(Enumerable.Sequence(1, end - 1, 1), await OffsetsAsync(preview));
            Assert.InRange(_store.TakeCount(), (end - 1) * 10, ((end - 1) * 10) + 1);
            Assert.Equal(Enumerable.Sequence(1, end - 1, 1), await OffsetsAsync(full));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reading_recent_changes_skips_older_segments_and_no_newer_change(bool isPreview)
    {
        var (replay, since) = (await PlanAsync(new(), isPreview), _point.CompletedAt.AddSeconds(20_000));
        _store.TakeCount();

        var records = await replay.ReadRecentAsync(since, Cancellation).ToListAsync(Cancellation);

        Assert.Equal(
            Enumerable.Sequence(200L, 250, 1),
            records.Where(record => record.Time >= since).Select(record => record.After)
        );
        Assert.InRange(_store.TakeCount(), 51, isPreview ? 540 : 51);
    }

    [Fact]
    public async Task A_preview_learns_of_a_reconnection_when_it_reads_the_records()
    {
        await _writer.AppendAsync(1, isResumed: true);
        await _writer.AppendAsync(100, hasChange: _ => false);

        var preview = await PlanAsync(new(), isPreview: true);
        Assert.Empty(preview.ReadLate);
        await OffsetsAsync(preview);

        Assert.Equal([(251L, 252L)], preview.ReadLate);
    }

    [Theory]
    [InlineData(Unsampled, 1)]
    [InlineData(1_001, 999)]
    public async Task A_preview_reports_missing_segments_and_still_reaches_a_moment_before_them(int first, int count)
    {
        await _store.TryDeleteAsync(
            [.. Enumerable.Range(first, count).Select(number => _writer.Key(number))],
            Cancellation
        );

        var damage = await Assert.ThrowsAsync<IntegrityException>(() => PlanAsync(new(), isPreview: true));
        Assert.Contains($"{_writer.Key(first)}", damage.Message, StringComparison.Ordinal);

        _store.TakeCount();
        Assert.Equal(91, (await PlanAsync(new(Offset: 91), isPreview: true)).End);
        Assert.InRange(_store.TakeCount(), 1, 200);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_refuses_a_bad_header_at_once_and_a_preview_when_it_reaches_it(bool isOfAnotherHistory)
    {
        if (isOfAnotherHistory)
        {
            await _writer.ReplaceAsync(Unsampled);
        }
        else
        {
            _fixture.Source.Overwrite(_writer.Key(Unsampled), [1, 2, 3]);
        }

        await Assert.ThrowsAsync<IntegrityException>(() => PlanAsync(new(), isPreview: false));
        var (preview, read) = (await PlanAsync(new(), isPreview: true), 0);

        await Assert.ThrowsAsync<IntegrityException>(async () =>
            await preview.ReadAsync(Cancellation).CountAsync(_ => ++read > 0, Cancellation)
        );
        Assert.Equal((Unsampled / 10) - 1, read);
    }

    [Fact]
    public async Task Damaged_data_stops_a_preview_when_it_reads_the_records()
    {
        var preview = await PlanAsync(new(), isPreview: true);
        await CopyFixture.FlipAsync(_fixture.Source, _writer.Key(Unsampled));

        var damage = await Assert.ThrowsAsync<IntegrityException>(() => OffsetsAsync(preview));
        Assert.StartsWith(
            $"the segment {_writer.Key(Unsampled)} is damaged: ",
            damage.Message,
            StringComparison.Ordinal
        );
        Assert.Equal(2, damage.Message.Split($"{_writer.Key(Unsampled)}").Length);
    }

    [Theory]
    [InlineData(false, long.MaxValue)]
    [InlineData(true, long.MaxValue)]
    [InlineData(false, 500_000)]
    public async Task With_a_cache_plans_and_replays_share_one_request_for_each_segment(bool isPreview, long capacity)
    {
        await _writer.AppendAsync(1, size: 300_000);
        await using var cache = new SegmentCache(new MemoryStream(), capacity);
        _cache = cache;
        _store.TakeCount();

        for (var round = 0; round < 2; round++)
        {
            Assert.Equal(Enumerable.Sequence(1L, 251, 1), await OffsetsAsync(await PlanAsync(new(), isPreview)));
        }

        Assert.Equal(capacity == long.MaxValue, _store.TakeCount() < Count + 60);
    }

    [Fact]
    public async Task A_large_segment_is_read_whole_with_one_request()
    {
        await _writer.AppendAsync(1, size: 300_000);
        var preview = await PlanAsync(new(), isPreview: true);
        _store.TakeCount();

        var last = await preview.ReadAsync(Cancellation).LastAsync(Cancellation);

        Assert.Equal(StoreExtensions.SomeBytes(300_000), last.Body.ToArray());
        Assert.Equal(Count + 1, _store.TakeCount());
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task<List<long>> OffsetsAsync(ChangeReplay replay) =>
        await replay.ReadAsync(Cancellation).Select(record => record.After).ToListAsync(Cancellation);

    private async Task<ChangeReplay> PlanAsync(RestoreMoment moment, bool isPreview)
    {
        var points = _fixture.Points;
        var reader = new SegmentReader(_store, points.Layout, [points.SigningKey.Public]) { Cache = _cache };
        var planner = new ReplayPlanner(reader, [points.Identity], () => new MemoryStream(), points.Clock)
        {
            DefersVerification = isPreview,
        };
        var chains = await reader.OutlineAsync(null, Cancellation);
        Assert.True(chains[0].IsOutline);
        return (await planner.PlanAsync(chains, _point, SegmentChainWriter.Start, moment, Cancellation))!;
    }
}
