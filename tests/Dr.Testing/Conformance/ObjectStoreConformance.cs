using Dr.Stores;
using Dr.Testing.Stores;
using Xunit;

namespace Dr.Testing.Conformance;

/// <summary>The contract of every store and decorator. To test an implementation, derive a class that creates the store.</summary>
public abstract class ObjectStoreConformance : ObjectReaderConformance
{
    /// <summary>More than two parts of a multipart upload.</summary>
    private const int LargeSize = (17 << 20) + 4711;

    [Fact]
    public async Task A_put_object_is_read_back_unchanged()
    {
        var store = await StoreAsync();
        var content = StoreExtensions.SomeBytes(100_003);

        await PutAsync(store, "object", content);

        Assert.Equal(content, await ReadAsync(store, "object"));
        var entry = await store.FindAsync(Key("object"), Cancellation);
        Assert.Equal((Key("object"), 100_003L), (entry!.Key, entry.Size));
        var now = TimeProvider.System.GetUtcNow();
        Assert.InRange(entry.ModifiedAt, now.AddHours(-1), now.AddHours(1));
    }

    [Fact]
    public async Task An_empty_object_can_be_stored()
    {
        var store = await StoreAsync();

        await PutAsync(store, "empty", []);

        Assert.Empty(await ReadAsync(store, "empty"));
        Assert.Equal(0, (await store.FindAsync(Key("empty"), Cancellation))!.Size);
        Assert.Equal(["empty"], await ListAsync(store, ""));
    }

    [Fact]
    public async Task A_large_object_from_a_stream_of_unknown_length_is_read_back_whole()
    {
        var store = await StoreAsync();
        var content = StoreExtensions.SomeBytes(LargeSize);

        await store.PutAsync(Key("large"), new TinyReadsStream(content, 60_000), Cancellation);

        Assert.Equal(content.Length, (await store.FindAsync(Key("large"), Cancellation))!.Size);
        StoreExtensions.AssertSame(content, await ReadAsync(store, "large"));
    }

    [Fact]
    public async Task Tiny_reads_from_the_source_produce_the_same_object()
    {
        var store = await StoreAsync();
        var content = StoreExtensions.SomeBytes(50_021);

        await store.PutAsync(Key("tiny"), new TinyReadsStream(content, 7), Cancellation);

        Assert.Equal(content, await ReadAsync(store, "tiny"));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(-1)]
    public async Task A_second_put_of_a_key_is_refused_and_the_first_is_kept(int size)
    {
        var store = await StoreAsync();
        var first = StoreExtensions.SomeBytes(size < 0 ? LargeSize : size);
        await PutAsync(store, "once", first);

        var error = await Assert.ThrowsAsync<StoreException>(() =>
            PutAsync(store, "once", StoreExtensions.SomeBytes(first.Length, seed: 2))
        );

        Assert.Equal(StoreErrorKind.AlreadyExists, error.Kind);
        StoreExtensions.AssertSame(first, await ReadAsync(store, "once"));
    }

    [Fact]
    public Task Exactly_one_concurrent_put_of_a_key_wins() =>
        OfConcurrentPutsOneWinsAsync(StoreCapabilities.AtomicCreate, 8, 3000);

    [Fact]
    public Task Exactly_one_concurrent_large_put_of_a_key_wins() =>
        OfConcurrentPutsOneWinsAsync(StoreCapabilities.AtomicCreateOfAnySize, 3, LargeSize);

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(-1)]
    public async Task A_put_whose_source_fails_leaves_nothing_and_reports_the_source_error(int size)
    {
        var store = await StoreAsync();
        var failure = new InvalidTimeZoneException("the source broke");
        var source = new TinyReadsStream(StoreExtensions.SomeBytes(size < 0 ? LargeSize : size), 60_000, failure);

        var error = await Assert.ThrowsAsync<InvalidTimeZoneException>(() =>
            store.PutAsync(Key("half"), source, Cancellation)
        );

        Assert.Same(failure, error);
        await AssertAbsentAsync(store, "half");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(9 << 20)]
    public async Task A_cancelled_put_leaves_nothing_behind(int size)
    {
        var store = await StoreAsync();
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var source = new CancellingStream(StoreExtensions.SomeBytes(size), cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            store.PutAsync(Key("stopped"), source, cancel.Token)
        );

        await AssertAbsentAsync(store, "stopped");
    }

    [Fact]
    public async Task A_key_whose_put_failed_can_be_put_again()
    {
        var store = await StoreAsync();
        var broken = new TinyReadsStream(StoreExtensions.SomeBytes(5000), 100, new InvalidTimeZoneException());
        await Assert.ThrowsAsync<InvalidTimeZoneException>(() => store.PutAsync(Key("again"), broken, Cancellation));

        await PutAsync(store, "again", [1, 2, 3]);

        Assert.Equal([1, 2, 3], await ReadAsync(store, "again"));
    }

    [Fact]
    public async Task Delete_is_idempotent()
    {
        var store = await StoreAsync();
        await PutAsync(store, "gone/soon", [1]);
        await PutAsync(store, "stays", [2]);

        await store.DeleteAsync(Key("gone/soon"), Cancellation);
        await store.DeleteAsync(Key("gone/soon"), Cancellation);

        await AssertAbsentAsync(store, "gone/soon");
        Assert.Equal(["stays"], await ListAsync(store, ""));
    }

    [Fact]
    public async Task A_batch_that_is_reported_as_deleted_is_gone_and_no_other_object()
    {
        var store = await StoreAsync();
        foreach (var name in (string[])["a", "b", "c"])
        {
            await PutAsync(store, name, []);
        }

        ObjectKey[] batch = [Key("a"), Key("b"), Key("missing")];
        // why: Garage deletes the others, and reports an error for the missing key
        var isDeleted = store is IBatchDeletion batches && await batches.TryDeleteAsync(batch, Cancellation);
        foreach (var key in isDeleted ? [] : batch)
        {
            await store.DeleteAsync(key, Cancellation);
        }

        Assert.Equal(["c"], await ListAsync(store, ""));
    }

    private async Task OfConcurrentPutsOneWinsAsync(StoreCapabilities needed, int writers, int size)
    {
        var store = await StoreAsync();
        var contents = Enumerable.Range(0, writers).Select(writer => StoreExtensions.SomeBytes(size, writer)).ToList();

        var won = await PutTogetherAsync(store, contents, store.Capabilities.HasFlag(needed));

        // why: a store without the capability checks before it writes, so several may win. One of them must be stored whole.
        var winners = contents.Where((_, writer) => won[writer]).ToList();
        Assert.InRange(winners.Count, 1, store.Capabilities.HasFlag(needed) ? 1 : writers);
        Assert.False(await TryPutAsync(store, new MemoryStream(StoreExtensions.SomeBytes(size, writers))));
        var stored = await ReadAsync(store, "contested");
        Assert.Contains(winners, content => content.SequenceEqual(stored));
    }

    private async Task<bool[]> PutTogetherAsync(IObjectStore store, List<byte[]> contents, bool isAtomic)
    {
        var meeting = new Meeting(contents.Count);
        return await Task.WhenAll(
            contents.Select(content =>
                Task.Run(() => TryPutAsync(store, new MeetingStream(content, meeting), isAtomic), Cancellation)
            )
        );
    }

    /// <param name="isAtomic">Otherwise a loser may get any error: Garage aborts its upload, and Ceph refuses to complete it.</param>
    private async Task<bool> TryPutAsync(IObjectStore store, Stream content, bool isAtomic = true)
    {
        try
        {
            await store.PutAsync(Key("contested"), content, Cancellation);
            return true;
        }
        catch (StoreException error) when (error.Kind == StoreErrorKind.AlreadyExists || !isAtomic)
        {
            return false;
        }
    }
}
