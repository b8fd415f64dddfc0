using Dr.Application.Configuration;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Application.Recovery;

/// <summary>Which moment each part of a point reaches. Pure.</summary>
public static class MomentDecisions
{
    /// <summary>Says which segments a preview has not verified.</summary>
    public static IEnumerable<Decision> Unverified(RestoreSource source) =>
        (source as RestoreSource.FromPoint)?.Replays.Values.Distinct().Sum(replay => replay.UnreadSegments)
            is > 0
                and var count
            ?
            [
                new Decision(
                    "segments",
                    $"{count} exist, but were not verified",
                    "a plan reads a sample of a long chain; a run verifies every header before it starts, and the data when it replays it"
                ).AsDetail(),
            ]
            : [];

    /// <summary>Empty unless a moment was asked for.</summary>
    public static IEnumerable<Decision> Of(
        RestoreSource source,
        IReadOnlyList<string> parts,
        IReadOnlyList<ISourceModule> modules
    ) =>
        source is RestoreSource.FromPoint { At: not null } point
            ? from module in modules
            where parts.Contains(module.Name)
            select point.Replays.TryGetValue(module.Name, out var replay)
                ? modules
                    .First(carrier => carrier.Name == new PartCatalog(modules).CarrierOf(module.Name))
                    .Changes!.Describe(replay)
                    is var decision
                && module.Changes is null
                    ? decision with
                    {
                        What = $"moment of {module.Name}",
                        Why = "they are read from the replayed etcd, in a sandbox on this machine",
                    }
                    : decision
                : new Decision(
                    $"moment of {module.Name}",
                    point.Request.Moments.GetValueOrDefault(module.Name) is { ExactItems: not null } captured
                        ? $"each starts from its last backup before the moment; the oldest is from {RestoreMoment.Text(captured.Reached)}"
                        : $"that of point {point.Point.Id}, {RestoreMoment.Text(SourceMoment.ForPoint(module.Name, point.Point).Reached)}",
                    point.Request.Moments.GetValueOrDefault(module.Name)?.Shortfall
                        ?? "no later changes of it are stored"
                ).AsDetail()
            : [];
}
