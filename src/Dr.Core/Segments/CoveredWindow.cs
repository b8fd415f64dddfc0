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

    /// <summary>Reads an outline of each chain, and the ends of its runs. A proof or a restore finds damage between them.</summary>
    /// <inheritdoc cref="Of"/>
    public static async Task<IReadOnlyList<CoveredWindow>> ReadAsync(
        SegmentReader segments,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> points,
        CancellationToken cancellationToken
    )
    {
        var chains = await segments.OutlineAsync(null, cancellationToken);
        return Of(await SegmentRun.ReadAsync(segments, chains, null, cancellationToken), points);
    }

    /// <param name="points">When each usable point was completed.</param>
    /// <returns>Oldest first for each source.</returns>
    public static IReadOnlyList<CoveredWindow> Of(
        IEnumerable<SegmentRun> runs,
        IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> points
    ) =>
        [
            .. from run in runs
            let start = points
                .Where(point => point.Id >= run.Chain.Id && (run.First?.Number == 1 || point.Time >= run.First?.Since))
                .Min(point => (DateTimeOffset?)point.Time)
            where start <= run.Last?.Until
            select new CoveredWindow(
                run.Chain.Source,
                run.Chain.Id,
                start.Value,
                run.Last!.Until,
                run.Obstacle?.Reason ?? run.Last.Gap
            )
            {
                Stored = run.Chain.Stored,
            },
        ];

    // The start is rounded up, so that both printed times are inside the window.
    public override string ToString() =>
        $"{RestoreMoment.Text(From.AddTicks(TimeSpan.TicksPerMillisecond - 1))} to {RestoreMoment.Text(Until)}";
}
