using Dr.Stores;

namespace Dr.Segments;

/// <summary>Lists the chains of one cluster. A listing of a week takes 60 requests for each source.</summary>
public sealed class SegmentListing(IObjectReader reader, StoreLayout layout)
{
    /// <summary>The chains of one source or of all, oldest first for each.</summary>
    public Task<IReadOnlyList<SegmentChain>> ListAsync(string? source, CancellationToken cancellationToken) =>
        GroupAsync(reader.ListAsync(PrefixOf(source), cancellationToken), cancellationToken);

    /// <summary>The same for one source, at a cost that follows what was added since an earlier result.</summary>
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

    private string PrefixOf(string? source) => layout.SegmentsPrefix + (source is null ? "" : $"{source}/");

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
            }),
        ];
    }
}
