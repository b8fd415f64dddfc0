using System.Text.Json.Serialization;

namespace Dr.Segments;

/// <summary>The time in which one source can be restored to any moment.</summary>
/// <param name="Gap">Why the window ends; null if it may still grow.</param>
public sealed record CoveredWindow(
    string Source,
    RecoveryPointId Chain,
    DateTimeOffset From,
    DateTimeOffset Until,
    string? Gap
)
{
    /// <inheritdoc cref="SegmentChain.Stored"/>
    [JsonIgnore]
    public IReadOnlyList<(DateTimeOffset Time, long Size)> Stored { get; init; } = [];

    /// <summary>Reads only the ends of each chain. A proof or a restore finds damage between them.</summary>
    /// <param name="points">When each usable point was completed.</param>
    /// <returns>Oldest first for each source.</returns>
    public static async Task<IReadOnlyList<CoveredWindow>> ReadAsync(
        SegmentReader segments,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> points,
        CancellationToken cancellationToken
    ) => await ReadAsync(segments, await segments.OutlineAsync(null, cancellationToken), points, cancellationToken);

    /// <summary>The same for chains that are already listed.</summary>
    public static async Task<IReadOnlyList<CoveredWindow>> ReadAsync(
        SegmentReader segments,
        IEnumerable<SegmentChain> chains,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> points,
        CancellationToken cancellationToken
    )
    {
        var windows = new List<CoveredWindow>();
        foreach (var chain in chains)
        {
            var first = await segments.FirstIntactAsync(chain, chain.Numbers, cancellationToken);
            var last = await segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken);
            var bases = points.Where(point =>
                point.Id >= chain.Id && (first?.Number == 1 || point.Time >= first?.Since)
            );
            if (last is not null && bases.Min(point => (DateTimeOffset?)point.Time) is { } from && from <= last.Until)
            {
                windows.Add(
                    new CoveredWindow(chain.Source, chain.Id, from, last.Until, last.Gap) { Stored = chain.Stored }
                );
            }
        }

        return windows;
    }

    // The start is rounded up, so that both printed times are inside the window.
    public override string ToString() =>
        $"{RestoreMoment.Text(From.AddTicks(TimeSpan.TicksPerMillisecond - 1))} to {RestoreMoment.Text(Until)}";
}
