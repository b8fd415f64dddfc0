namespace Dr.Segments;

/// <summary>Consecutive segments of one chain that a replay can read. Only the headers at its ends are verified.</summary>
/// <param name="Chain">With the numbers of this run only.</param>
/// <param name="First">Null, like <paramref name="Last"/>, if none can be read.</param>
/// <param name="Obstacle">Why the next segment cannot be read; null at the end of the chain.</param>
public sealed record SegmentRun(SegmentChain Chain, SegmentHeader? First, SegmentHeader? Last, ReplayObstacle? Obstacle)
{
    /// <summary>Splits chains where their listing shows a missing segment.</summary>
    /// <param name="recipients">Those whose identities are available; null if they are not known.</param>
    /// <returns>In the order of the chains.</returns>
    public static async Task<IReadOnlyList<SegmentRun>> ReadAsync(
        SegmentReader segments,
        IEnumerable<SegmentChain> chains,
        IReadOnlySet<string>? recipients,
        CancellationToken cancellationToken
    )
    {
        var runs = new List<SegmentRun>();
        foreach (var chain in chains)
        {
            var start = 0;
            for (var end = 1; end <= chain.Numbers.Count; end++)
            {
                var (next, isEnd) = (chain.Numbers[end - 1] + 1, end == chain.Numbers.Count);
                if (!isEnd && !await IsMissingAsync(segments, chain, next, chain.Numbers[end], cancellationToken))
                {
                    continue;
                }

                var part = chain with
                {
                    Numbers = [.. chain.Numbers.Take(start..end)],
                    Stored = [.. chain.Stored.Take(start..end)],
                };
                var hole = isEnd ? null : new ReplayObstacle($"segment {next} of chain {chain.Id} is missing");
                runs.Add(await new Ends(segments, part, recipients).ReadAsync(hole, cancellationToken));
                start = end;
            }
        }

        return runs;
    }

    // The listing of a directory may omit a file that is written meanwhile.
    private static async ValueTask<bool> IsMissingAsync(
        SegmentReader segments,
        SegmentChain chain,
        long expected,
        long listed,
        CancellationToken cancellationToken
    ) =>
        listed > expected
        && (listed > expected + 1 || await segments.FirstIntactAsync(chain, [expected], cancellationToken) is null);

    // After a change of keys, the readable segments are all at one end, so a binary search finds the boundary.
    private sealed class Ends(SegmentReader segments, SegmentChain chain, IReadOnlySet<string>? recipients)
    {
        public async Task<SegmentRun> ReadAsync(ReplayObstacle? hole, CancellationToken cancellationToken)
        {
            var (from, to) = (chain.Numbers[0], chain.Numbers[^1]);
            var first = await FindAsync(from, cancellationToken);
            var last = from == to ? first : await FindAsync(to, cancellationToken);
            if ((first ?? last ?? await FindAsync((from + to) / 2, cancellationToken)) is not { } readable)
            {
                return new(chain, null, null, await ExplainAsync(to, cancellationToken));
            }

            first ??= await SearchAsync(readable, from, cancellationToken);
            last ??= await SearchAsync(readable, to, cancellationToken);
            return new(
                chain,
                first,
                last,
                last.Number == to ? hole : await ExplainAsync(last.Number + 1, cancellationToken)
            );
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
                : new($"segment {number} of chain {chain.Id} was changed, or its signing key is not trusted");
    }
}

/// <summary>Why a replay cannot continue, although later changes are stored.</summary>
/// <param name="NeedsIdentity">The changes are intact, but no available identity opens them.</param>
public sealed record ReplayObstacle(string Reason, bool NeedsIdentity = false);
