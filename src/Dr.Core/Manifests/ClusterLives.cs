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
            lives = point.Lives ?? After(lives, point.ClusterUid, point.Id, point.StartedAt);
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
        // If an earlier cluster is back, its etcd was restored, and the clusters since then were only stand-ins.
        var earlier = lives
            .TakeWhile(life => life.Uid != uid)
            .Select(life => life with { ReplacedAt = life.ReplacedAt ?? startedAt });
        return [.. earlier, new(uid, point)];
    }
}
