using Dr.Pipelines.Age;
using Dr.Segments;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Segments;

/// <summary>Writes a chain of etcd into the fixture's store, with a segment every ten seconds and at most one change in each.</summary>
internal sealed class SegmentChainWriter(PointFixture points)
{
    private static readonly RecoveryPointId s_chain = RecoveryPointId.Parse("20261122T020000Z-7f3a9c");

    public static LogPosition Start { get; } = new("a", 1);

    /// <summary>The segment that the next one follows.</summary>
    public SegmentHeader? Last { get; set; }

    public Recipient Recipient { get; set; } = points.Identity.Recipient;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private SegmentSigner Signer =>
        new(points.Store, points.Layout, points.SigningKey, [Recipient], points.Random, () => new MemoryStream());

    public ObjectKey Key(long number, StoreLayout? layout = null) =>
        (layout ?? points.Layout).Segment("etcd", s_chain, number);

    /// <param name="hasChange">By the number of the segment; null if all have one.</param>
    public async Task AppendAsync(int count, Func<long, bool>? hasChange = null, bool isResumed = false, int size = 100)
    {
        for (var written = 0; written < count; written++)
        {
            var next = (Last is null ? First() : SegmentWriter.After(Last)) with { Resumed = isResumed };
            points.Clock.Advance(TimeSpan.FromSeconds(10));
            var (now, data) = (points.Clock.GetUtcNow(), new MemoryStream());
            if (hasChange?.Invoke(next.Number) ?? true)
            {
                new ChangeRecord('P', now, next.From.Offset, StoreExtensions.SomeBytes(size)).WriteTo(data);
                next = next with { To = next.From with { Offset = next.From.Offset + 1 }, LastChange = now };
            }

            Last = await Signer.PutAsync(next with { Until = now, WrittenAt = now }, data, Cancellation);
        }
    }

    /// <summary>Replaces a segment with a validly signed one that follows another predecessor.</summary>
    public async Task ReplaceAsync(long number)
    {
        await points.Store.DeleteAsync(Key(number), Cancellation);
        await Signer.PutAsync(First() with { Number = number, Previous = Digest.Of([1]) }, Stream.Null, Cancellation);
    }

    private SegmentHeader First() =>
        new()
        {
            Cluster = points.Layout.Cluster,
            Source = "etcd",
            Chain = s_chain,
            Number = 1,
            From = Start,
            To = Start,
            Since = points.Clock.GetUtcNow(),
            Until = points.Clock.GetUtcNow(),
            WrittenAt = points.Clock.GetUtcNow(),
            By = new("test", "boot", 1, 1),
            KeepSeconds = 3600,
        };
}
