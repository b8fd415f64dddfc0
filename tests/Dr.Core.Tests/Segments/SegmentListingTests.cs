using Dr.Retention;
using Dr.Segments;
using Dr.Stores;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Segments;

public sealed class SegmentListingTests
{
    private static readonly StoreLayout s_layout = new("", ClusterName.Parse("production"));
    private static readonly RecoveryPointId s_older = RecoveryPointId.Parse("20261201T020000Z-000001");
    private static readonly RecoveryPointId s_newer = RecoveryPointId.Parse("20261202T020000Z-000002");

    private readonly CountingObjectStore _store = new(new InMemoryObjectStore());

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_update_costs_what_was_added_and_follows_a_prune_and_a_loss()
    {
        var listing = new SegmentListing(_store, s_layout);
        await PutAsync(s_older, 1, 10_000);
        var chains = await listing.UpdateAsync("etcd", [], Cancellation);

        await PutAsync(s_older, 10_001, 10_090);
        await PutAsync(s_newer, 1, 5);
        Assert.Equal(("1-10090:10090 1-5:5", 2), await UpdateAsync());
        Assert.Equal(("1-10090:10090 1-5:5", 3), await UpdateAsync());

        var (removed, _) = await new SegmentRetention(
            s_layout,
            new SegmentReader(_store, s_layout, []),
            (_, _) => null
        ).RemoveAsync(_store, [new ChainDecision(chains[0], null, 8641)], DateTimeOffset.MinValue, Cancellation);
        Assert.Equal((8640, 9), (removed, _store.TakeCount()));
        Assert.Equal("8641-10090:1450 1-5:5", (await UpdateAsync()).Chains);

        await _store.DeleteAsync(s_layout.Segment("etcd", s_newer, 5), Cancellation);
        Assert.Equal("8641-10090:1450 1-4:4", (await UpdateAsync()).Chains);

        async Task<(string Chains, int Requests)> UpdateAsync()
        {
            _store.TakeCount();
            chains = await listing.UpdateAsync("etcd", chains, Cancellation);
            return (
                string.Join(
                    ' ',
                    chains.Select(chain => $"{chain.Numbers[0]}-{chain.Numbers[^1]}:{chain.Stored.Count}")
                ),
                _store.TakeCount()
            );
        }
    }

    private async Task PutAsync(RecoveryPointId chain, int first, int last)
    {
        for (var number = first; number <= last; number++)
        {
            await _store.PutAsync(s_layout.Segment("etcd", chain, number), Stream.Null, Cancellation);
        }
    }
}
