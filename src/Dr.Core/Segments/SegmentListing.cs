using Dr.Stores;

namespace Dr.Segments;

/// <summary>Lists the chains of one cluster. A listing of a week takes 60 requests for each source.</summary>
public sealed class SegmentListing(IObjectReader reader, StoreLayout layout)
{
    // The keys that one request lists. They share all digits but the last three.
    private const int PageSize = 1000;
    private const int PageDigits = 3;
    private const int PagesAtOnce = 8;

    // The long stride crosses a day with one request. The short one ends within a page of the last segment.
    private static readonly int[] s_strides = [8 * PageSize, PageSize];

    /// <summary>The chains of one source or of all, oldest first for each.</summary>
    public Task<IReadOnlyList<SegmentChain>> ListAsync(string? source, CancellationToken cancellationToken) =>
        GroupAsync(reader.ListAsync(PrefixOf(source), cancellationToken), cancellationToken);

    /// <summary>The same, but skips the middle of long chains (<see cref="SegmentChain.IsOutline"/>). Both ends are exact.</summary>
    public Task<IReadOnlyList<SegmentChain>> OutlineAsync(string? source, CancellationToken cancellationToken) =>
        OutlineAsync(source, SkipAsync, cancellationToken);

    /// <param name="skip">Takes the last listed segment, and returns one that exists, from which the listing continues.</param>
    internal async Task<IReadOnlyList<SegmentChain>> OutlineAsync(
        string? source,
        Func<string, RecoveryPointId, long, CancellationToken, Task<long>> skip,
        CancellationToken cancellationToken
    )
    {
        var entries = new List<ObjectEntry>();
        var skipped = new List<SegmentChain>();
        var after = "";
        while (true)
        {
            var page = await reader.ListPageAsync(PrefixOf(source), after, cancellationToken);
            entries.AddRange(page.Entries);
            if (page.IsLast)
            {
                var chains = await GroupAsync(entries.ToAsyncEnumerable(), cancellationToken);
                return [.. chains.Select(chain => skipped.Aggregate(chain, Including))];
            }

            after = $"{page.Entries[^1].Key}";
            if (
                layout.SegmentOf(page.Entries[^1].Key) is var (name, id, number)
                && await skip(name, id, number, cancellationToken) is var reached
                && reached > number
            )
            {
                skipped.Add(new(name, id, [.. Enumerable.Sequence(number + 1, reached, 1)]));
                after = $"{layout.Segment(name, id, reached)}";
            }
        }

        static SegmentChain Including(SegmentChain chain, SegmentChain part) =>
            (chain.Source, chain.Id) == (part.Source, part.Id)
                ? new(chain.Source, chain.Id, [.. chain.Numbers.Concat(part.Numbers).Order()]) { Empty = chain.Empty }
                : chain;
    }

    /// <summary>The names of the databases' logs that begin with a text. Each takes at most one request.</summary>
    public async Task<IReadOnlyList<string>> ListStreamsAsync(string start, CancellationToken cancellationToken)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        var after = "";
        while (true)
        {
            var page = await reader.ListPageAsync(layout.StreamsPrefix + start, after, cancellationToken);
            names.UnionWith(page.Entries.Select(entry => layout.SegmentOf(entry.Key)?.Source).OfType<string>());
            if (page.IsLast)
            {
                return [.. names];
            }

            // The id of a chain begins with a digit.
            var last = page.Entries[^1].Key;
            after = layout.SegmentOf(last) is { } segment ? $"{layout.SegmentsOf(segment.Source)}z" : $"{last}";
        }
    }

    /// <summary>The segments of a chain that exist from one number to another; null if there are none.</summary>
    public async Task<SegmentChain?> ListRangeAsync(
        SegmentChain chain,
        long first,
        long last,
        CancellationToken cancellationToken
    )
    {
        if (chain.IsOutline)
        {
            var prefixes = chain
                .Numbers.Where(number => number >= first && number <= last)
                .DistinctBy(number => number / PageSize)
                .Select(number => $"{layout.Segment(chain.Source, chain.Id, number)}")
                .Select(key => key[..(key.LastIndexOf('.') - PageDigits)]);
            var pages = ReadAhead.InOrderAsync(
                prefixes,
                prefix => reader.ListAsync(prefix, cancellationToken).ToListAsync(cancellationToken).AsTask(),
                PagesAtOnce
            );
            if (await GroupAsync(pages.SelectMany(page => page), cancellationToken) is not [var listed])
            {
                return null;
            }

            chain = listed;
        }

        var range = chain.Numbers.Count(number => number < first)..chain.Numbers.Count(number => number <= last);
        return chain.Numbers.Take(range).Any() ? chain.Part(range) : null;
    }

    /// <summary>The same as <see cref="ListAsync"/> for one source, at a cost that follows what was added since an earlier result.</summary>
    /// <remarks>It lists everything again after a prune, or if the last segment is gone. It does not notice losses inside a chain.</remarks>
    public async Task<IReadOnlyList<SegmentChain>> UpdateAsync(
        string source,
        IReadOnlyList<SegmentChain> earlier,
        CancellationToken cancellationToken
    )
    {
        if (
            earlier is not [.., var last]
            || await earlier.ToAsyncEnumerable().AnyAsync(IsTrimmedAsync, cancellationToken)
        )
        {
            return await ListAsync(source, cancellationToken);
        }

        // The listing starts just before the last known segment, and so shows that it is still there.
        var after = $"{layout.Segment(source, last.Id, last.Numbers[^1])}"[..^1];
        return
            await GroupAsync(reader.ListAfterAsync(PrefixOf(source), after, cancellationToken), cancellationToken)
                is [var tail, ..] added
            && (tail.Id, tail.Numbers[0]) == (last.Id, last.Numbers[^1])
            ?
            [
                .. earlier.SkipLast(1),
                last with
                {
                    Numbers = [.. last.Numbers, .. tail.Numbers.Skip(1)],
                    Stored = [.. last.Stored, .. tail.Stored.Skip(1)],
                },
                .. added.Skip(1),
            ]
            : await ListAsync(source, cancellationToken);
    }

    private string PrefixOf(string? source) => source is null ? layout.SegmentsPrefix : layout.SegmentsOf(source);

    private async Task<long> SkipAsync(
        string source,
        RecoveryPointId chain,
        long number,
        CancellationToken cancellationToken
    )
    {
        foreach (var stride in s_strides)
        {
            while (
                await reader.FindAsync(layout.Segment(source, chain, number + stride), cancellationToken) is not null
            )
            {
                number += stride;
            }
        }

        return number;
    }

    private async ValueTask<bool> IsTrimmedAsync(SegmentChain chain, CancellationToken cancellationToken) =>
        await reader.FindAsync(layout.Segment(chain.Source, chain.Id, chain.Numbers[0]), cancellationToken) is null;

    private async Task<IReadOnlyList<SegmentChain>> GroupAsync(
        IAsyncEnumerable<ObjectEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var chains =
            new Dictionary<(string Source, RecoveryPointId Id), List<(long Number, DateTimeOffset Time, long Size)>>();
        await foreach (var entry in entries.WithCancellation(cancellationToken))
        {
            if (layout.SegmentOf(entry.Key) is var (name, id, number))
            {
                (chains.TryGetValue((name, id), out var numbers) ? numbers : chains[(name, id)] = []).Add(
                    (number, entry.ModifiedAt, entry.Size)
                );
            }
        }

        return
        [
            .. chains.Select(chain => new SegmentChain(
                chain.Key.Source,
                chain.Key.Id,
                chain.Value.ConvertAll(segment => segment.Number)
            )
            {
                Stored = chain.Value.ConvertAll(segment => (segment.Time, segment.Size)),
                Empty = chain.Value.FindAll(segment => segment.Size == 0).ConvertAll(segment => segment.Number),
            }),
        ];
    }
}
