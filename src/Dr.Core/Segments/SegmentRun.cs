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
        foreach (var chain in chains.Select(WithoutEmpty))
        {
            var start = 0;
            for (var end = 1; end <= chain.Numbers.Count; end++)
            {
                var next = chain.Numbers[end - 1] + 1;
                var isEnd = end == chain.Numbers.Count;
                if (isEnd || await IsMissingAsync(segments, chain, next, chain.Numbers[end], cancellationToken))
                {
                    var hole = isEnd
                        ? null
                        : new ReplayObstacle($"segment {next} of chain {chain.Id} is missing or empty");
                    runs.AddRange(
                        await new RunEnds(segments, chain.Part(start..end), recipients).ReadAsync(
                            hole,
                            cancellationToken
                        )
                    );
                    start = end;
                }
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

    // The ends are read in any case.
    private static SegmentChain WithoutEmpty(SegmentChain chain) =>
        chain.Empty.Count == 0
            ? chain
            : new(
                chain.Source,
                chain.Id,
                [.. chain.Numbers.Except(chain.Empty.Except([chain.Numbers[0], chain.Numbers[^1]]))]
            );
}

/// <summary>Why a replay cannot continue, although later changes are stored.</summary>
/// <param name="NeedsIdentity">The changes are intact, but no available identity opens them.</param>
/// <param name="MayNeedTrust">They may be intact, and signed by a key that is not trusted here.</param>
public sealed record ReplayObstacle(string Reason, bool NeedsIdentity = false, bool MayNeedTrust = false);
