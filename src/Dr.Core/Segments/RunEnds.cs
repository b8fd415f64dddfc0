namespace Dr.Segments;

/// <summary>Finds which of some consecutive segments can be read with the available keys, from a few of their headers.</summary>
/// <param name="recipients">Those whose identities are available; null if they are not known.</param>
internal sealed class RunEnds(SegmentReader segments, SegmentChain chain, IReadOnlySet<string>? recipients)
{
    /// <param name="hole">What follows the last of them.</param>
    public async Task<IReadOnlyList<SegmentRun>> ReadAsync(ReplayObstacle? hole, CancellationToken cancellationToken)
    {
        var from = chain.Numbers[0];
        var to = chain.Numbers[^1];
        var first = await FindAsync(from, cancellationToken);
        var last = from == to ? first : await FindAsync(to, cancellationToken);
        if ((first ?? last ?? await FindAsync((from + to) / 2, cancellationToken)) is not { } readable)
        {
            return [new(chain, null, null, await ExplainAsync(to, cancellationToken))];
        }

        first ??= await SearchAsync(readable, from, cancellationToken);
        last ??= await SearchAsync(readable, to, cancellationToken);
        if (await FindClosedAsync(first, last, cancellationToken) is { } closed)
        {
            var count = chain.Numbers.Count(number => number <= closed);
            return
            [
                .. await new RunEnds(segments, chain.Part(..count), recipients).ReadAsync(null, cancellationToken),
                .. await new RunEnds(segments, chain.Part(count..), recipients).ReadAsync(hole, cancellationToken),
            ];
        }

        return
        [
            new(chain, first, last, last.Number == to ? hole : await ExplainAsync(last.Number + 1, cancellationToken)),
        ];
    }

    /// <summary>The last unreadable segment before a change of recipients between two readable ones; null if there is none.</summary>
    private async Task<long?> FindClosedAsync(
        SegmentHeader first,
        SegmentHeader last,
        CancellationToken cancellationToken
    )
    {
        while (last.SealedSince is { } since && since > first.Number)
        {
            if (await FindAsync(since - 1, cancellationToken) is not { } earlier)
            {
                return since - 1;
            }

            last = earlier;
        }

        return null;
    }

    private async Task<SegmentHeader?> FindAsync(long number, CancellationToken cancellationToken) =>
        await segments.FirstIntactAsync(chain, [number], cancellationToken) is { } header
        && (recipients is null || header.IsSealedToAny(recipients))
            ? header
            : null;

    /// <summary>The readable segment that is nearest to an unreadable one.</summary>
    private async Task<SegmentHeader> SearchAsync(
        SegmentHeader readable,
        long unreadable,
        CancellationToken cancellationToken
    )
    {
        while (Math.Abs(unreadable - readable.Number) > 1)
        {
            var middle = (unreadable + readable.Number) / 2;
            var header = await FindAsync(middle, cancellationToken);
            (readable, unreadable) = (header ?? readable, header is null ? middle : unreadable);
        }

        return readable;
    }

    private async Task<ReplayObstacle> ExplainAsync(long number, CancellationToken cancellationToken) =>
        await segments.FirstIntactAsync(chain, [number], cancellationToken) is { } header
            ? new($"later changes are encrypted to {header.SealedTo}", NeedsIdentity: true)
            : new(
                $"segment {number} of chain {chain.Id} was changed, or its signing key is not trusted",
                MayNeedTrust: true
            );
}
