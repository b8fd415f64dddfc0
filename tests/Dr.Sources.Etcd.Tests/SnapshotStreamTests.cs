using Dr.Errors;
using Dr.Pipelines;
using Dr.Sources.Etcd.Capture;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Every fault in a snapshot is detected while it is streamed. The bytes come from a real member; the transport is fake.</summary>
public sealed class SnapshotStreamTests(CapturedSnapshot captured) : IClassFixture<CapturedSnapshot>
{
    private readonly byte[] _file = [.. captured.Bytes];

    [Fact]
    public async Task The_bytes_pass_unchanged()
    {
        using var sink = new MemoryStream();

        var size = await CopyAsync(FakeSnapshotSource.Of(_file), sink);

        Assert.Equal(_file, sink.ToArray());
        Assert.Equal(_file.Length, size);
    }

    [Fact]
    public async Task One_flipped_bit_in_any_page_or_in_the_digest_is_found()
    {
        var flips = 0;
        for (var page = 0; page < _file.Length; page += FakeSnapshotSource.Page)
        {
            var within = Math.Min(FakeSnapshotSource.Page, _file.Length - page);
            var at = page + page / FakeSnapshotSource.Page * 37 % within;
            _file[at] ^= (byte)(1 << (page / FakeSnapshotSource.Page % 8));
            await Assert.ThrowsAsync<IntegrityException>(() => CopyAsync(FakeSnapshotSource.Of(_file)));
            _file[at] ^= (byte)(1 << (page / FakeSnapshotSource.Page % 8));
            flips++;
        }
        Assert.Equal(_file.Length / FakeSnapshotSource.Page + 1, flips);
        await CopyAsync(FakeSnapshotSource.Of(_file));
    }

    [Fact]
    public async Task Truncation_at_any_page_or_in_the_last_64_bytes_is_detected_even_if_the_member_reports_success()
    {
        var pages = _file.Length - 32;
        foreach (var length in Cuts(_file.Length))
        {
            var cut = _file[..length];
            await Assert.ThrowsAsync<IntegrityException>(() => CopyAsync(FakeSnapshotSource.Of(cut, pages)));
            // and by a member that treats its own truncated file as complete
            await Assert.ThrowsAsync<IntegrityException>(() =>
                CopyAsync(FakeSnapshotSource.Of(cut, Math.Max(0, length - 32)))
            );
        }
    }

    [Fact]
    public async Task A_cut_in_the_transport_is_found_at_any_page_and_at_any_of_the_last_64_bytes()
    {
        var frames = ((MemoryStream)FakeSnapshotSource.Of(_file).Body).ToArray();
        foreach (var length in Cuts(frames.Length))
        {
            await Assert.ThrowsAnyAsync<DrException>(() =>
                CopyAsync(new FakeSnapshotSource(new MemoryStream(frames, 0, length)))
            );
        }
    }

    [Fact]
    public async Task A_complete_file_is_rejected_if_the_member_ends_the_call_with_an_error()
    {
        var whole = FakeSnapshotSource.Of(_file).Body;

        var e = await Assert.ThrowsAsync<SourceUnavailableException>(() =>
            CopyAsync(new FakeSnapshotSource(whole, "cannot stream the snapshot: etcdserver: server stopped"))
        );

        Assert.Contains("server stopped", e.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, 200)]
    [InlineData(100, 100)]
    [InlineData(100, 50)]
    public async Task A_remaining_byte_count_that_does_not_decrease_as_bytes_arrive_is_detected(int first, int second)
    {
        using var frames = new MemoryStream();
        FakeSnapshotSource.Frame(frames, (ulong)first, _file.AsSpan(0, 10));
        FakeSnapshotSource.Frame(frames, (ulong)second, _file.AsSpan(10, 10));
        frames.Position = 0;

        var e = await Assert.ThrowsAsync<IntegrityException>(() => CopyAsync(new FakeSnapshotSource(frames)));

        Assert.Contains("remaining", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_of_rubbish_is_not_a_snapshot()
    {
        var rubbish = Enumerable.Range(0, 100_000).Select(i => (byte)(i * 31 >> 3)).ToArray();

        await Assert.ThrowsAsync<IntegrityException>(() =>
            CopyAsync(new FakeSnapshotSource(new MemoryStream(rubbish)))
        );
    }

    [Fact]
    public async Task A_stream_that_is_idle_for_the_watchdog_timeout_is_aborted()
    {
        var clock = new FakeTimeProvider();
        var body = new HeldBody();
        var copying = CopyAsync(new FakeSnapshotSource(body), clock: clock);
        await body.ReaderWaitsAsync();

        clock.Advance(TimeSpan.FromSeconds(29));
        await body.SendAsync(Frame(1000, 10));
        clock.Advance(TimeSpan.FromSeconds(29));
        Assert.False(copying.IsCompleted);
        clock.Advance(TimeSpan.FromSeconds(1));

        var e = await Assert.ThrowsAsync<SourceUnavailableException>(() => copying.WaitAsync(Waiting.WaitTimeout));
        Assert.Contains("no data received for 30 seconds", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_messages_do_not_count_as_progress()
    {
        var clock = new FakeTimeProvider();
        var body = new HeldBody();
        var copying = CopyAsync(new FakeSnapshotSource(body), clock: clock);
        await body.ReaderWaitsAsync();
        await body.SendAsync(Frame(1000, 10));

        for (var i = 0; i < 2; i++)
        {
            clock.Advance(TimeSpan.FromSeconds(14));
            await body.SendAsync(Frame(1000, 0));
        }
        clock.Advance(TimeSpan.FromSeconds(2));

        await Assert.ThrowsAsync<SourceUnavailableException>(() => copying.WaitAsync(Waiting.WaitTimeout));
    }

    [Fact]
    public async Task The_deadline_grows_with_the_size()
    {
        var clock = new FakeTimeProvider();
        var body = new HeldBody();
        var options = new EtcdCaptureOptions { Stall = TimeSpan.FromDays(1) };
        var copying = CopyAsync(new FakeSnapshotSource(body), clock: clock, options: options);
        await body.ReaderWaitsAsync();
        await body.SendAsync(Frame(5_000_000_000, 10));

        clock.Advance(TimeSpan.FromSeconds(999));
        Assert.False(copying.IsCompleted);
        clock.Advance(TimeSpan.FromSeconds(2));

        var e = await Assert.ThrowsAsync<SourceUnavailableException>(() => copying.WaitAsync(Waiting.WaitTimeout));
        Assert.Contains("deadline", e.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<int> Cuts(int length) =>
        Enumerable
            .Range(0, length / FakeSnapshotSource.Page + 1)
            .Select(i => i * FakeSnapshotSource.Page)
            .Concat(Enumerable.Range(length - 64, 64))
            .Where(cut => cut < length)
            .Distinct();

    private byte[] Frame(ulong remaining, int length)
    {
        using var frame = new MemoryStream();
        FakeSnapshotSource.Frame(frame, remaining, _file.AsSpan(0, length));
        return frame.ToArray();
    }

    private static Task<long> CopyAsync(
        FakeSnapshotSource source,
        Stream? sink = null,
        TimeProvider? clock = null,
        EtcdCaptureOptions? options = null
    ) =>
        new SnapshotStream(options ?? new EtcdCaptureOptions(), clock ?? TimeProvider.System).CopyAsync(
            "etcd1",
            _ => ValueTask.FromResult<Dr.Sources.Etcd.Client.ISnapshotSource>(source),
            new HashedSink(sink ?? Stream.Null),
            (_, _) => { },
            TestContext.Current.CancellationToken
        );
}
