using Dr.Copies;
using Dr.Errors;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Core.Tests.Copies;

public sealed class SegmentCopierTests : IDisposable
{
    private static readonly RecoveryPointId s_chain = RecoveryPointId.Parse("20261122T020000Z-7f3a9c");
    private readonly CopyFixture _fixture = new();
    private readonly SegmentCopier _copier;
    private SegmentHeader? _last;

    public SegmentCopierTests() => _copier = new SegmentCopier(_fixture.Objects(), _fixture.Points.Clock);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Segments_are_copied_by_listing_and_then_appended_and_the_lag_follows()
    {
        await WriteAsync(2);
        Assert.Null(await _copier.AppendAsync(_last!, Cancellation));
        Assert.Equal(2, (await _copier.RunAsync(Cancellation)).Segments);
        await WriteAsync(3);
        Assert.Equal(TimeSpan.FromSeconds(30), Lag());

        Assert.Equal(3, (await _copier.AppendAsync(_last!, Cancellation))!.Segments);

        Assert.Equal(TimeSpan.Zero, Lag());
        Assert.Equal(
            await CopyFixture.ContentsAsync(_fixture.Source),
            await CopyFixture.ContentsAsync(_fixture.Target)
        );
    }

    [Fact]
    public async Task A_damaged_segment_is_left_out_and_later_ones_are_copied()
    {
        await WriteAsync(3);
        await CopyFixture.FlipAsync(_fixture.Source, Key(_fixture.Points.Layout, 2));

        var report = await _copier.RunAsync(Cancellation);

        Assert.Equal((2, "copy.damaged"), (report.Segments, Assert.Single(report.Findings).Code));
        Assert.Null(await _fixture.Target.FindAsync(Key(_fixture.To, 2), Cancellation));
    }

    [Fact]
    public async Task Segments_pruned_from_the_copy_are_not_copied_again()
    {
        await WriteAsync(2);
        await _copier.RunAsync(Cancellation);
        await _fixture.Target.DeleteAsync(Key(_fixture.To, 1), Cancellation);
        Assert.Equal(0, (await _copier.RunAsync(Cancellation)).Segments);

        _fixture.Points.Clock.Advance(TimeSpan.FromHours(2));
        await _fixture.Target.DeleteAsync(Key(_fixture.To, 2), Cancellation);
        Assert.Equal(0, (await _copier.RunAsync(Cancellation)).Segments);
    }

    [Fact]
    public async Task A_segment_that_follows_another_history_is_neither_appended_nor_replayed()
    {
        await WriteAsync(1);
        var first = _last!;
        await WriteAsync(1);
        await _copier.RunAsync(Cancellation);
        await _fixture.Source.DeleteAsync(Key(_fixture.Points.Layout, 2), Cancellation);
        _last = first;
        await WriteAsync(2);

        var report = await _copier.RunAsync(Cancellation);
        Assert.Equal((0, "copy.differs"), (report.Segments, Assert.Single(report.Findings).Code));

        await using var third = await _fixture.Source.OpenAsync(Key(_fixture.Points.Layout, 3), 0, null, Cancellation);
        await _fixture.Target.PutAsync(Key(_fixture.To, 3), third, Cancellation);
        var reader = new SegmentReader(_fixture.Target, _fixture.To, [_fixture.Points.SigningKey.Public]);
        var chain = Assert.Single(await reader.ListAsync(null, Cancellation));
        await Assert.ThrowsAsync<IntegrityException>(async () =>
            await reader.ReadOnAsync(chain, first, Cancellation).ToListAsync(Cancellation)
        );
    }

    public void Dispose() => _fixture.Dispose();

    private static ObjectKey Key(StoreLayout layout, long number) => layout.Segment("etcd", s_chain, number);

    private TimeSpan Lag() =>
        CopyLag.Of([], null, [("etcd", s_chain, _last!.Until)], _copier.Newest, _fixture.Points.Clock.GetUtcNow());

    private async Task WriteAsync(int count)
    {
        var (points, clock) = (_fixture.Points, _fixture.Points.Clock);
        var signer = new SegmentSigner(
            points.Store,
            points.Layout,
            points.SigningKey,
            [points.Identity.Recipient],
            points.Random,
            () => new MemoryStream()
        );
        var first = new SegmentHeader
        {
            Cluster = points.Layout.Cluster,
            Source = "etcd",
            Chain = s_chain,
            Number = 1,
            From = new LogPosition("a", 1),
            To = new LogPosition("a", 1),
            Since = clock.GetUtcNow(),
            Until = clock.GetUtcNow(),
            WrittenAt = clock.GetUtcNow(),
            By = _fixture.Current,
            KeepSeconds = 3600,
        };
        var next = _last is null ? first : SegmentWriter.After(_last);
        using var writer = new SegmentWriter(signer, next, clock, stored => _last = stored);
        for (var written = 0; written < count; written++)
        {
            clock.Advance(TimeSpan.FromSeconds(10));
            writer.Add(new ChangeRecord('P', clock.GetUtcNow(), writer.Position.Offset, new byte[100]));
            await writer.CommitAsync(writer.Position with { Offset = writer.Position.Offset + 1 }, Cancellation);
            await writer.ConfirmAsync(clock.GetUtcNow(), Cancellation);
        }
    }
}
