using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Decides which servers get a <see cref="LoggedCopy"/>. In any doubt, a server is copied.</summary>
/// <param name="copiedSince">See <see cref="VolumeOptions.CopiedSince"/>.</param>
/// <param name="repository">That of the new snapshots.</param>
internal sealed class LoggedCopies(DateTimeOffset copiedSince, string repository, LogTail log, TimeProvider clock)
{
    // A few minutes of replay. A larger database may have as much log as files.
    private const long LongestReplay = 4L << 30;

    /// <param name="group">All servers that are copied together. Either all get such a copy, or none does.</param>
    /// <returns>Null if they must be copied. Otherwise it starts the copy of one of them.</returns>
    public async Task<Func<DatabaseServer, IServerCopy, IServerCopy>?> PlanAsync(
        IReadOnlyList<DatabaseServer> group,
        IReadOnlyList<WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var snapshots = volumes
            .Where(IsContinued)
            .ToDictionary(wanted => wanted.Volume.Name, wanted => wanted.Earlier!);
        var earlier = group.ToDictionary(server => server.Key, server => FindEarlier(server, snapshots));
        var stored = earlier.Values.OfType<StoredServer>().ToList();
        var primaries = stored.FindAll(server => server.Member.Role == MemberRole.Primary);
        if (stored.Count < group.Count || !stored.TrueForAll(server => primaries.Exists(server.IsRelatedTo)))
        {
            return null;
        }

        foreach (var primary in primaries)
        {
            if (
                !(await log.MeasureAsync(primary, cancellationToken) <= Math.Max(LongestReplay, primary.Snapshot.Bytes))
            )
            {
                return null;
            }
        }

        return (server, mark) => new LoggedCopy(mark, earlier[server.Key]!, snapshots, log, clock);
    }

    private static bool HasSameDirectories(DatabaseServer server, Dictionary<string, VolumeSnapshot> snapshots) =>
        server.Volumes.All(volume =>
            snapshots.TryGetValue(volume, out var snapshot)
            && server
                .On(volume, Consistency.Database)
                .All(now =>
                    snapshot.Databases?.Any(then =>
                        (then.Path, then.PartOf, then.Consistency) == (now.Path, now.PartOf, now.Consistency)
                        && (then.Parts ?? []).SequenceEqual(now.Parts ?? [])
                    ) == true
                )
        );

    private bool IsContinued(WantedVolume wanted) =>
        wanted
            is {
                TrustsEarlier: true,
                IsReread: false,
                Restore: null,
                Earlier: { IsStale: false, IsIncomplete: false, IsOfReplacedVolume: false } last
            }
        && last.Repository == repository;

    /// <returns>Null unless its last snapshots have a recent copy of it, in the same role.</returns>
    private StoredServer? FindEarlier(DatabaseServer server, Dictionary<string, VolumeSnapshot> snapshots) =>
        server is { Engine.Log: not null, Member: { } now } && HasSameDirectories(server, snapshots)
            ? StoredServer
                .In([snapshots[server.Data.Volume.Name]])
                .FirstOrDefault(then =>
                    then.Database.Path == server.Data.Path
                    && then.Moment >= copiedSince
                    && (then.Member.Group, then.Member.Role, then.Member.Timeline, then.Member.Scope)
                        == (now.Group, now.Role, now.Timeline, now.Scope)
                )
            : null;
}
