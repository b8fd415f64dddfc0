namespace Dr.Manifests;

/// <summary>Notices when another cluster takes over a name. Each manifest passes the result on, so no prune can erase it. Pure.</summary>
public static class ClusterLives
{
    /// <summary>The lives up to the newest of some points, oldest first. A point of an earlier release records none.</summary>
    /// <param name="points">Newest first.</param>
    public static IReadOnlyList<ClusterLife> Of(IEnumerable<RecoveryPoint> points)
    {
        IReadOnlyList<ClusterLife> lives = [];
        foreach (var point in points.Reverse())
        {
            lives = point.Lives is { } recorded
                ? [.. Others(lives, recorded, point.StartedAt), .. recorded]
                : After(lives, point.ClusterUid, point.Id, point.StartedAt);
        }
        return lives;
    }

    /// <summary>The lives with one more point.</summary>
    /// <param name="uid">Of its cluster; null if that is unknown.</param>
    public static IReadOnlyList<ClusterLife> After(
        IReadOnlyList<ClusterLife> lives,
        string? uid,
        RecoveryPointId point,
        DateTimeOffset startedAt
    )
    {
        if (uid is null)
        {
            return lives;
        }
        ClusterLife[] present = [new(uid, point)];
        return [.. Others(lives, present, startedAt), .. present];
    }

    /// <summary>The lives that a later point does not have, as replaced. Its backup may not have seen them, if it had another store or other keys.</summary>
    private static IEnumerable<ClusterLife> Others(
        IEnumerable<ClusterLife> lives,
        IReadOnlyList<ClusterLife> later,
        DateTimeOffset startedAt
    ) =>
        later.Count == 0
            ? lives
            : lives
                .ExceptBy(later.Select(life => life.Uid), life => life.Uid)
                .Select(life => life with { ReplacedAt = life.ReplacedAt ?? startedAt });
}
