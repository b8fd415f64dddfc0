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

    [Theory]
    [InlineData(1, 1_000, 3)]
    [InlineData(1, 9_000, 6)]
    [InlineData(500_001, 560_480, 18)]
    public async Task An_outline_has_the_same_chains_as_a_listing_for_a_few_requests(int first, int last, int requests)
    {
        var listing = new SegmentListing(_store, s_layout);
        await PutAsync(s_older, first, last);
        await PutAsync(s_newer, 1, 5);
        _store.TakeCount();

        var outline = await new SegmentReader(_store, s_layout, []).OutlineAsync(null, Cancellation);

        Assert.InRange(_store.TakeCount(), 1, requests + 1);
        Assert.Equal(
            (await listing.ListAsync(null, Cancellation)).Select(chain => chain.Numbers),
            outline.Select(chain => chain.Numbers)
        );
    }

    [Fact]
    public async Task An_outline_finds_the_end_behind_missing_segments_and_a_prune_counts_only_those_that_exist()
    {
        await PutAsync(s_older, 1, 1_500);
        await PutAsync(s_older, 1_601, 9_500);
        await PutAsync(s_older, 30_001, 30_002);
        var reader = new SegmentReader(_store, s_layout, []);

        var chain = Assert.Single(await reader.OutlineAsync(null, Cancellation));
        var (removed, _) = await new SegmentRetention(s_layout, reader, (_, _) => null).RemoveAsync(
            _store,
            [new ChainDecision(chain, null, 2_001)],
            DateTimeOffset.MinValue,
            Cancellation
        );

        Assert.Equal((1, 30_002, 1_900), (chain.Numbers[0], chain.Numbers[^1], removed));
        Assert.Equal(2_001, Assert.Single(await reader.OutlineAsync(null, Cancellation)).Numbers[0]);
    }

    private async Task PutAsync(RecoveryPointId chain, int first, int last)
    {
        for (var number = first; number <= last; number++)
        {
            await _store.PutAsync(s_layout.Segment("etcd", chain, number), Stream.Null, Cancellation);
        }
    }
}
