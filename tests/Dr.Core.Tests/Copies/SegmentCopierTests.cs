using Dr.Copies;
using Dr.Core.Tests.Segments;
using Dr.Errors;
using Dr.Segments;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Copies;

public sealed class SegmentCopierTests : IDisposable
{
    private readonly CopyFixture _fixture = new();
    private readonly SegmentCopier _copier;
    private readonly SegmentChainWriter _writer;

    public SegmentCopierTests() =>
        (_copier, _writer) = (new(_fixture.Objects(), _fixture.Points.Clock), new(_fixture.Points));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Segments_are_copied_by_listing_and_then_appended_and_the_lag_follows()
    {
        await _writer.AppendAsync(2);
        Assert.Null(await _copier.AppendAsync(_writer.Last!, Cancellation));
        Assert.Equal(2, (await _copier.RunAsync(Cancellation)).Segments);
        await _writer.AppendAsync(3);
        Assert.Equal(TimeSpan.FromSeconds(30), Lag());

        Assert.Equal(3, (await _copier.AppendAsync(_writer.Last!, Cancellation))!.Segments);

        Assert.Equal(TimeSpan.Zero, Lag());
        Assert.Equal(
            await CopyFixture.ContentsAsync(_fixture.Source),
            await CopyFixture.ContentsAsync(_fixture.Target)
        );
    }

    [Fact]
    public async Task A_damaged_segment_is_left_out_and_later_ones_are_copied()
    {
        await _writer.AppendAsync(3);
        await CopyFixture.FlipAsync(_fixture.Source, _writer.Key(2));

        var report = await _copier.RunAsync(Cancellation);

        Assert.Equal((2, "copy.damaged"), (report.Segments, Assert.Single(report.Findings).Code));
        Assert.Null(await _fixture.Target.FindAsync(_writer.Key(2, _fixture.To), Cancellation));
    }

    [Fact]
    public async Task Segments_pruned_from_the_copy_are_not_copied_again()
    {
        await _writer.AppendAsync(2);
        await _copier.RunAsync(Cancellation);
        await _fixture.Target.DeleteAsync(_writer.Key(1, _fixture.To), Cancellation);
        Assert.Equal(0, (await _copier.RunAsync(Cancellation)).Segments);

        _fixture.Points.Clock.Advance(TimeSpan.FromHours(2));
        await _fixture.Target.DeleteAsync(_writer.Key(2, _fixture.To), Cancellation);
        Assert.Equal(0, (await _copier.RunAsync(Cancellation)).Segments);
    }

    [Fact]
    public async Task A_segment_that_follows_another_history_is_neither_appended_nor_replayed()
    {
        await _writer.AppendAsync(1);
        var first = _writer.Last!;
        await _writer.AppendAsync(1);
        await _copier.RunAsync(Cancellation);
        await _fixture.Source.DeleteAsync(_writer.Key(2), Cancellation);
        _writer.Last = first;
        await _writer.AppendAsync(2);

        var report = await _copier.RunAsync(Cancellation);
        Assert.Equal((0, "copy.differs"), (report.Segments, Assert.Single(report.Findings).Code));

        await using var third = await _fixture.Source.OpenAsync(_writer.Key(3), 0, null, Cancellation);
        await _fixture.Target.PutAsync(_writer.Key(3, _fixture.To), third, Cancellation);
        var reader = new SegmentReader(_fixture.Target, _fixture.To, [_fixture.Points.SigningKey.Public]);
        var chain = Assert.Single(await reader.OutlineAsync(null, Cancellation));
        await Assert.ThrowsAsync<IntegrityException>(async () =>
            await reader.ReadOnAsync(chain, first, Cancellation).ToListAsync(Cancellation)
        );
    }

    [Fact]
    public async Task A_repeated_run_lists_what_was_added_and_finds_a_loss_inside_the_copy_within_hours()
    {
        var (target, clock) = (new CountingObjectStore(_fixture.Target), _fixture.Points.Clock);
        var (originals, copied) = (new ListedSegments(["etcd"], clock), new ListedSegments(["etcd"], clock));
        Assert.Equal(0, await CopyAsync());
        await _writer.AppendAsync(4_001, hasChange: _ => false);
        Assert.Equal(4_001, await CopyAsync());
        await CopyAsync();

        // One request each for the first segment, the end of the listing, and the last header. A full listing takes five.
        target.TakeCount();
        Assert.Equal((0, 3), (await CopyAsync(), target.TakeCount()));

        await _fixture.Target.DeleteAsync(_writer.Key(2_000, _fixture.To), Cancellation);
        clock.Advance(TimeSpan.FromHours(6));
        await _writer.AppendAsync(1);
        Assert.Equal(2, await CopyAsync());
        Assert.Equal(0, await CopyAsync());

        await _fixture.Target.DeleteAsync(_writer.Key(3_000, _fixture.To), Cancellation);
        copied.Forget();
        Assert.Equal(1, await CopyAsync());

        async Task<long> CopyAsync() =>
            (
                await new SegmentCopier(_fixture.Objects(target), clock).RunAsync(originals, copied, Cancellation)
            ).Segments;
    }

    public void Dispose() => _fixture.Dispose();

    private TimeSpan Lag() =>
        CopyLag.Of(
            [],
            null,
            [("etcd", _writer.Last!.Chain, _writer.Last.Until)],
            _copier.Newest,
            _fixture.Points.Clock.GetUtcNow()
        );
}
