using Dr.Stores;
using Dr.Testing.Stores;
using Xunit;

namespace Dr.Testing.Conformance;

/// <summary>The read contract of every store: keys, listings and ranges.</summary>
public abstract class ObjectReaderConformance
{
    /// <summary>A key prefix unique to this test, so that tests can share one store.</summary>
    private readonly string _prefix = $"conformance/{Guid.NewGuid():n}/";

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The store under test. Called once per test; may return the same store each time.</summary>
    protected abstract ValueTask<IObjectStore> StoreAsync();

    [Fact]
    public async Task Objects_are_listed_by_prefix_in_ordinal_order()
    {
        var store = await StoreAsync();
        string[] names = ["b", "a/z", "a-b/c", "a.b", "a/b/c", "A", "a0", "aa", "a/B", "_", "a/b.c"];
        foreach (var name in names)
        {
            await PutAsync(store, name, [1]);
        }

        Assert.Equal(names.Order(StringComparer.Ordinal), await ListAsync(store, ""));
        foreach (var prefix in new[] { "a", "a/", "a/b", "a/b/", "a/b/c", "a-", "nothing", "a/b/c/d" })
        {
            var expected = names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
            Assert.Equal(expected.Order(StringComparer.Ordinal), await ListAsync(store, prefix));
        }
    }

    [Fact]
    public async Task A_listing_can_start_after_any_text()
    {
        var store = await StoreAsync();
        foreach (var name in (string[])["a/1/x", "a/1/y", "a/2/x", "b/1"])
        {
            await PutAsync(store, name, []);
        }

        var prefix = $"{Key("a")}/";
        foreach (var (after, expected) in new[] { ("1/x", "1/y 2/x"), ("1/", "1/x 1/y 2/x"), ("2/x", "") })
        {
            var listed = await store.ListAfterAsync(prefix, prefix + after, Cancellation).ToListAsync(Cancellation);
            Assert.Equal(expected, string.Join(' ', listed.Select(entry => $"{entry.Key}"[prefix.Length..])));
        }
    }

    [Fact]
    public async Task More_than_a_thousand_objects_are_listed_once_each()
    {
        var store = await StoreAsync();
        var names = Enumerable.Range(0, 1207).Select(number => $"many/{number:D5}").ToList();
        await Parallel.ForEachAsync(names, Cancellation, async (name, _) => await PutAsync(store, name, []));

        Assert.Equal(names, await ListAsync(store, "many/"));
        var prefix = $"{Key("many")}/";
        var paged = new List<ObjectEntry>();
        for (var isLast = false; !isLast; )
        {
            (var entries, isLast) = await store.ListPageAsync(
                prefix,
                paged is [.., var last] ? $"{last.Key}" : "",
                Cancellation
            );
            paged.AddRange(entries);
        }

        Assert.Equal(names.Select(name => Key(name)), paged.Select(entry => entry.Key));
    }

    [Fact]
    public async Task A_listing_can_be_cancelled_between_two_entries()
    {
        var store = await StoreAsync();
        await PutAsync(store, "a", []);
        await PutAsync(store, "b", []);
        using var cancel = new CancellationTokenSource();
        var seen = 0;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var _ in store.ListAsync(_prefix, cancel.Token))
            {
                seen++;
                await cancel.CancelAsync();
            }
        });

        Assert.Equal(1, seen);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(0, 1L)]
    [InlineData(0, 0L)]
    [InlineData(10, 20L)]
    [InlineData(999, null)]
    [InlineData(990, 100L)]
    [InlineData(1000, null)]
    [InlineData(1000, 5L)]
    [InlineData(5000, 5L)]
    [InlineData(5000, null)]
    public async Task A_range_read_returns_the_bytes_that_exist_in_the_range(int offset, long? count)
    {
        var store = await StoreAsync();
        var content = StoreExtensions.SomeBytes(1000);
        await PutAsync(store, "range", content);

        var read = await ReadAsync(store, "range", offset, count);

        Assert.Equal(content.Skip(offset).Take((int)(count ?? int.MaxValue)), read);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_range_of_an_empty_object_is_empty(int offset)
    {
        var store = await StoreAsync();
        await PutAsync(store, "empty", []);

        Assert.Empty(await ReadAsync(store, "empty", offset, 10));
    }

    [Fact]
    public async Task A_missing_object_is_reported_as_not_found()
    {
        var store = await StoreAsync();

        var error = await Assert.ThrowsAsync<StoreException>(() => ReadAsync(store, "nothing/here"));

        Assert.Equal(StoreErrorKind.NotFound, error.Kind);
        Assert.NotEmpty(error.Hint);
        Assert.Null(await store.FindAsync(Key("nothing/here"), Cancellation));
        Assert.Empty(await ListAsync(store, "nothing"));
    }

    [Theory]
    [InlineData("...")]
    [InlineData("a..b")]
    [InlineData(".hidden/.also")]
    [InlineData("-rf")]
    [InlineData("_-._-.")]
    [InlineData("UPPER/lower")]
    [InlineData("a.b.c/..d/e..")]
    public async Task A_key_of_any_allowed_characters_works(string name)
    {
        var store = await StoreAsync();

        await PutAsync(store, name, [7]);

        Assert.Equal([7], await ReadAsync(store, name));
        Assert.Equal([name], await ListAsync(store, name));
        await store.DeleteAsync(Key(name), Cancellation);
        await AssertAbsentAsync(store, name);
    }

    [Fact]
    public async Task Keys_that_differ_in_case_are_two_objects()
    {
        var store = await StoreAsync();
        await PutAsync(store, "key", [1]);
        await PutAsync(store, "KEY", [2]);

        Assert.Equal([1], await ReadAsync(store, "key"));
        Assert.Equal([2], await ReadAsync(store, "KEY"));
    }

    [Fact]
    public async Task A_key_of_the_maximum_length_works()
    {
        var store = await StoreAsync();
        var segment = new string('x', 200);
        var name = $"{segment}/{segment}/".PadRight(ObjectKey.MaxLength - _prefix.Length, 'y');

        await PutAsync(store, name, [3]);

        Assert.Equal([3], await ReadAsync(store, name));
    }

    [Fact]
    public async Task Concurrent_readers_of_one_object_do_not_interfere()
    {
        var store = await StoreAsync();
        var content = StoreExtensions.SomeBytes(300_000);
        await PutAsync(store, "shared", content);

        var reads = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => ReadAsync(store, "shared")));

        Assert.All(reads, read => StoreExtensions.AssertSame(content, read));
    }

    [Fact]
    public async Task The_description_identifies_the_store() => Assert.NotEmpty((await StoreAsync()).Description);

    protected ObjectKey Key(string name) => ObjectKey.Parse(_prefix + name);

    protected Task PutAsync(IObjectStore store, string name, byte[] content) =>
        store.PutAsync(Key(name), new MemoryStream(content), Cancellation);

    protected async Task<byte[]> ReadAsync(IObjectStore store, string name, long offset = 0, long? count = null)
    {
        await using var stream = await store.OpenAsync(Key(name), offset, count, Cancellation);
        using var copy = new MemoryStream();
        await stream.CopyToAsync(copy, Cancellation);
        return copy.ToArray();
    }

    protected async Task<List<string>> ListAsync(IObjectStore store, string prefix)
    {
        var names = new List<string>();
        await foreach (var entry in store.ListAsync(_prefix + prefix, Cancellation))
        {
            names.Add(entry.Key.ToString()[_prefix.Length..]);
        }

        return names;
    }

    protected async Task AssertAbsentAsync(IObjectStore store, string name)
    {
        Assert.Null(await store.FindAsync(Key(name), Cancellation));
        Assert.DoesNotContain(name, await ListAsync(store, ""));
        var error = await Assert.ThrowsAsync<StoreException>(() => ReadAsync(store, name));
        Assert.Equal(StoreErrorKind.NotFound, error.Kind);
    }
}
