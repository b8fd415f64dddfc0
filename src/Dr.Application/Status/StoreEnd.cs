using Dr.Application.Configuration;
using Dr.Modules.Sources;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>The newest data of a cluster in one store, to find out whether a copy is ahead of the primary.</summary>
/// <param name="Times">By source: the end of its changes, or of its captures.</param>
public sealed record StoreEnd(RecoveryPointId? Point, IReadOnlyDictionary<string, DateTimeOffset> Times)
{
    public static async Task<StoreEnd> ReadAsync(
        ConfiguredPoints points,
        IReadOnlyList<ISourceModule> modules,
        CancellationToken cancellationToken
    )
    {
        // A point that is damaged still shows that there was newer data.
        var ids = await points.ListIdsAsync(cancellationToken);
        var chains = await points.Segments.OutlineAsync(null, cancellationToken);
        var times = (await points.Segments.NewestAsync(chains, cancellationToken)).ToDictionary(
            end => end.Key,
            end => end.Value.Until
        );
        foreach (var module in modules.OfType<IApplicationData>())
        {
            var timelines = module.TimelinesIn(points.Reader, points.Layout, points.Trusted);
            if (await timelines.FindLastCaptureAsync(cancellationToken) is { } captured)
            {
                times[module.Name] = new[] { captured, times.GetValueOrDefault(StreamIndex.Source) }.Max();
            }
        }

        return new(ids.Count == 0 ? null : ids.Max(), times);
    }

    /// <summary>What this store has beyond the end of another; null if it has nothing.</summary>
    /// <param name="primary">Read after this one, because both may grow meanwhile.</param>
    public string? FindBeyond(StoreEnd primary, IEnumerable<string> sources) =>
        Point is not null && !(Point <= primary.Point)
            ? $"the newer point {Point}"
            : sources
                .Where(source =>
                    Times.GetValueOrDefault(source) is var time
                    && time > primary.Times.GetValueOrDefault(source)
                    && time > primary.Point?.Time
                )
                .Select(source => $"data of {source} up to {RestoreMoment.Text(Times[source])}")
                .FirstOrDefault();
}
