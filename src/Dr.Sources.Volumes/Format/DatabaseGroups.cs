namespace Dr.Sources.Volumes.Format;

/// <summary>Finds the replicated databases of a point. Pure.</summary>
internal static class DatabaseGroups
{
    /// <returns>The members of each database. The first has the data that counts: the primary, or else the first peer.</returns>
    public static List<List<StoredServer>> Of(IEnumerable<VolumeSnapshot> snapshots)
    {
        var ordered = StoredServer
            .In(snapshots)
            .OrderBy(server => server.Member.Role == MemberRole.Replica)
            .ThenByDescending(server => server.Member.Timeline)
            .ThenByDescending(server => server.IsCurrent)
            .ThenBy(server => server.Snapshot.Name, StringComparer.Ordinal);
        var groups = new List<List<StoredServer>>();
        foreach (var server in ordered)
        {
            var candidates = groups.FindAll(group => Follows(server, group[0]));
            if (candidates.Count > 1)
            {
                candidates.RemoveAll(group => !AreSiblings(server.Snapshot.Name, group[0].Snapshot.Name));
            }

            if (candidates is [var only])
            {
                only.Add(server);
            }
            else
            {
                groups.Add([server]);
            }
        }

        return groups;
    }

    /// <returns>A member that was copied after the outdated snapshot of the first; null if there is none.</returns>
    public static StoredServer? FindNewer(List<StoredServer> group) =>
        group[0].Snapshot is { IsStale: true } outdated
            ? group.Find(server => server.Snapshot.CapturedAt > outdated.CapturedAt)
            : null;

    /// <summary>Whether two claims differ only in their ordinal, as those of a StatefulSet do.</summary>
    public static bool AreSiblings(string claim, string other) =>
        WithoutOrdinal(claim) is [.., '-'] prefix && prefix == WithoutOrdinal(other);

    public static string WithoutOrdinal(string claim) => claim.TrimEnd([.. "0123456789"]);

    // A copy of a database has the group of its original, and is on another timeline. So is a member that has missed a failover, and only
    // their common manager shows the difference.
    private static bool Follows(StoredServer server, StoredServer first)
    {
        if (!server.IsRelatedTo(first) || first.Member.Role == MemberRole.Replica)
        {
            return false;
        }

        var isPrimary = server.Member.Role == MemberRole.Primary;
        if (server.Member.Timeline == first.Member.Timeline)
        {
            return !isPrimary;
        }

        return server.Member.Timeline < first.Member.Timeline
            && server.Member.Scope is { Length: > 0 } scope
            && scope == first.Member.Scope
            && !(isPrimary && server.IsCurrent);
    }
}

/// <param name="Database">It has a <see cref="SnapshotDatabase.Member"/>.</param>
internal sealed record StoredServer(VolumeSnapshot Snapshot, SnapshotDatabase Database)
{
    public DatabaseMember Member => Database.Member!;

    /// <summary>Whether it was running when the point was taken.</summary>
    public bool IsCurrent => Database.Consistency != Consistency.Unchanged && !Snapshot.IsStale;

    public DateTimeOffset Moment => Database.CopiedAt ?? Snapshot.Moment ?? Snapshot.CapturedAt;

    /// <inheritdoc cref="LogFacts.StreamOf"/>
    public string Stream => LogFacts.StreamOf(Snapshot.Name, Database.Path, Member);

    /// <summary>Null unless a stored log can continue it.</summary>
    public LogPlace? LogEnd =>
        Database is { Consistency: Consistency.Database, Member: { Timeline: { } timeline, LogEnd: { } end } }
            ? new(timeline, end)
            : null;

    public static IEnumerable<StoredServer> In(IEnumerable<VolumeSnapshot> snapshots) =>
        from snapshot in snapshots
        from database in snapshot.Databases ?? []
        where database.Member is not null
        select new StoredServer(snapshot, database);

    public bool IsRelatedTo(StoredServer other) =>
        Member.Group == other.Member.Group
        && Database.Engine == other.Database.Engine
        && Snapshot.Application() == other.Snapshot.Application();
}
