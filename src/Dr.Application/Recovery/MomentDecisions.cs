using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Application.Recovery;

/// <summary>Which moment each part of a point reaches. Pure.</summary>
public static class MomentDecisions
{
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
                ? module.Changes!.Describe(replay)
                : new Decision(
                    $"moment of {module.Name}",
                    $"that of point {point.Point.Id}, {RestoreMoment.Text(point.Point.StartedAt)}",
                    module.Changes is null
                        ? "its changes are not followed; a restored etcd has the objects as of the moment"
                        : "no later changes of it are stored"
                )
            : [];
}
