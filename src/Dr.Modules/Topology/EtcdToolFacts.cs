namespace Dr.Modules.Topology;

/// <summary>What the stock tools of one host can do.</summary>
/// <param name="Version">Of the server, for example <c>3.5.16</c>.</param>
/// <param name="Server">The program that serves.</param>
/// <param name="Restorer">The program that has <c>snapshot restore</c>: <c>etcdutl</c>, before 3.5 <c>etcdctl</c>.</param>
/// <param name="CanBump">It has <c>--bump-revision</c> and <c>--mark-compacted</c>.</param>
public sealed record EtcdToolFacts(string Version, string Server, string Restorer, bool CanBump)
{
    /// <summary>The tools in the image of a static pod. <c>--bump-revision</c> came with 3.4.27 and 3.5.10.</summary>
    public static EtcdToolFacts InImage(string version, string restorer) =>
        new(
            version,
            "static pod",
            restorer,
            System.Version.TryParse(version, out var known)
                && known >= (known.Minor == 4 ? new(3, 4, 27) : new Version(3, 5, 10))
        );

    /// <summary>Whether files of that server may be restored with these tools: the same major, at most one minor apart.</summary>
    public bool Suits(string serverVersion) =>
        System.Version.TryParse(Version, out var mine)
        && System.Version.TryParse(serverVersion, out var theirs)
        && mine.Major == theirs.Major
        && Math.Abs(mine.Minor - theirs.Minor) <= 1;

    /// <summary>From 3.6 on the data carry a storage version, and an older minor may use them only after etcd's downgrade procedure.</summary>
    public bool IsTooOldFor(string serverVersion) =>
        System.Version.TryParse(Version, out var mine)
        && System.Version.TryParse(serverVersion, out var theirs)
        && theirs is { Major: 3, Minor: >= 6 }
        && mine.Minor < theirs.Minor;

    /// <summary>
    /// The newest minor version whose snapshots these tools can restore in a sandbox; null if that is their own. etcd 3.5 ignores the
    /// storage version, and up to 3.7 that is the only change of the file (<c>schemaChanges</c> in etcd's source). Later servers check it.
    /// </summary>
    public static Version? NewestProvable(string? version) =>
        version?.StartsWith("3.5.", StringComparison.Ordinal) == true ? new(3, 7) : null;

    /// <summary>Whether they can prove a snapshot of that newer server, although no real cluster may be downgraded this way.</summary>
    public bool CanProveNewer(string serverVersion) =>
        System.Version.TryParse(serverVersion, out var theirs)
        && theirs is { Major: 3, Minor: >= 6 }
        && theirs.Minor <= NewestProvable(Version)?.Minor;

    /// <summary>etcd 3.6 removed <c>etcdctl snapshot restore</c>.</summary>
    public bool LacksEtcdutl() =>
        System.Version.TryParse(Version, out var mine)
        && mine is { Major: 3, Minor: >= 6 }
        && Path.GetFileName(Restorer) != "etcdutl";
}
