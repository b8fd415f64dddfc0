using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>The place of one running server among those of its namespace. Pure.</summary>
internal sealed class Topology(ReplicationState own, IReadOnlyList<ReplicationState> all)
{
    // The primary cannot send what the replica asks for.
    private const int FatalReadError = 1236;
    private const int FatalReadErrorOfMySql = 13114;

    /// <summary>How many servers it gets transactions from, directly or not. A replica has more than its primary.</summary>
    public int Depth => Upstream(own).Count;

    /// <summary>An account for replication suggests a replica whose pod is stopped.</summary>
    public bool NeedsLogs =>
        own.Galera is null
        && (
            all.Any(server => SourcesOf(server).Contains(own))
            || (own.Channels.Count == 0 && (own.HasReplicationAccount || own.Followers > 0))
        );

    /// <param name="ofLogs">The facts about its binary logs.</param>
    public DatabaseMember ToMember(IEnumerable<(string, string?)> ofLogs)
    {
        var isLeading = own.Galera is null ? own.Channels.Count == 0 : own.IsInPrimaryComponent;
        var leading = own.Galera is null ? MemberRole.Primary : MemberRole.Peer;
        return new(own.Galera ?? GroupOf(RootOf(own)), isLeading ? leading : MemberRole.Replica)
        {
            Archives = false,
            Followers = own.Followers,
            Facts = MemberFacts.Of([.. Facts(), .. ofLogs]),
        };
    }

    private IEnumerable<(string, string?)> Facts()
    {
        yield return (MemberFacts.Copy, own.Id);
        yield return (MemberFacts.Writable, MemberFacts.Flag(own.IsWritable));
        yield return (MemberFacts.AbsoluteAddress, MemberFacts.Flag(own.HasAbsoluteAddress));
        yield return (MemberFacts.GroupReplication, MemberFacts.Flag(own.HasGroupReplication));
        yield return (MemberFacts.Obstacle, FindObstacle());
        if (own.Galera is not null)
        {
            yield return (MemberFacts.Galera, own.Galera);
            yield return (MemberFacts.GaleraView, own.GaleraView);
            yield return (MemberFacts.GaleraSize, $"{own.GaleraSize}");
        }

        if (own.Channels is [var channel])
        {
            yield return (MemberFacts.Source, PrimaryOf(own)?.Id);
            yield return (MemberFacts.SourceLog, channel.Log);
            yield return (MemberFacts.Delay, channel.Delay > 0 ? $"{channel.Delay}" : null);
        }
    }

    private string? FindObstacle() =>
        own.Channels switch
        {
            [] => null,
            [_, _, ..] => "has several primaries",
            _ when Upstream(own).Contains(own) => "is also a primary of its own primary",
            _ when SourcesOf(own).Append(own).Any(server => server.Galera is not null) =>
                "replicates from or into a Galera cluster",
            _ when !SourcesOf(own).Any() => "follows a server that the backup has not found in its namespace",
            [{ ApplierError: > 0 and var error }] => $"had stopped with error {error}",
            [{ ConnectionError: FatalReadError or FatalReadErrorOfMySql }] => "could not read the log of its primary",
            [{ UsesGtids: false }] when own.MayHaveGaps => "has no GTIDs, and does not preserve the order of commits",
            _ => null,
        };

    // A stopped replica has only the name of its claim to find its primary by.
    private string GroupOf(ReplicationState root)
    {
        var name = StoredMember.GroupOf(root.Claim);
        var isShared = all.Any(other =>
            other != root && PrimaryOf(other) is null && StoredMember.GroupOf(other.Claim) == name
        );
        return isShared ? root.Claim : name;
    }

    private ReplicationState RootOf(ReplicationState server) =>
        PrimaryOf(server) is { } primary ? RootOf(primary) : server;

    private ReplicationState? PrimaryOf(ReplicationState server) =>
        server is { Channels.Count: 1, Galera: null } && !Upstream(server).Contains(server)
            ? SourcesOf(server).FirstOrDefault(source => source.Galera is null)
            : null;

    private IEnumerable<ReplicationState> SourcesOf(ReplicationState server) =>
        server.Channels.Select(channel => server.FindSource(channel, all)).OfType<ReplicationState>();

    private List<ReplicationState> Upstream(ReplicationState server)
    {
        var found = SourcesOf(server).Distinct().ToList();
        for (var index = 0; index < found.Count; index++)
        {
            found.AddRange([.. SourcesOf(found[index]).Except(found)]);
        }

        return found;
    }
}
