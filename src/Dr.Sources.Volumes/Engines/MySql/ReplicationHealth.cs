using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Evaluates what the running members of a restored database report. Pure.</summary>
internal static class ReplicationHealth
{
    // What a replica still has to apply from the point is older than this.
    private const int MaxLagSeconds = 5;

    public static string? FindProblem(RunningDatabase database, IReadOnlyList<ReplicationState> servers)
    {
        var first = database.Plan.First;
        if (
            servers.Any(server => server.Galera is not null)
            || (first.Has(MemberFacts.Galera) && first.Has(MemberFacts.Copy))
        )
        {
            return FirstOf(servers, server => OfPeer(server, servers));
        }

        // Its primary is not a member, or the point does not record the roles.
        if (first.Member.Role != MemberRole.Primary)
        {
            return database.IsIsolated ? null : FirstOf(servers, OfChannels);
        }

        return servers.Where(server => server.Channels.Count == 0).ToList() switch
        {
            [] => "none of its running members is a primary",
            [var primary, var other, ..] => $"neither {primary.Claim} nor {other.Claim} follows a primary",
            [{ IsWritable: false } primary] when first.Has(MemberFacts.Writable) => $"{primary.Claim} is read-only",
            _ => FirstOf(servers, server => OfChannels(server) ?? OfSources(server, servers)),
        };
    }

    private static string? FirstOf(IEnumerable<ReplicationState> servers, Func<ReplicationState, string?> find) =>
        servers
            .Where(server => find(server) is not null)
            .Select(server => $"{server.Claim} {find(server)}")
            .FirstOrDefault();

    private static string? OfPeer(ReplicationState server, IReadOnlyList<ReplicationState> all) =>
        server switch
        {
            { IsInPrimaryComponent: false } => "is not in a primary component",
            { IsSynced: false } => "is not synced",
            _ when server.GaleraSize != all.Count =>
                $"is in a cluster of size {server.GaleraSize} instead of {all.Count}",
            _ when server.Galera != all[0].Galera => $"is in another cluster than {all[0].Claim}",
            _ => null,
        };

    private static string? OfChannels(ReplicationState server) =>
        server.Channels.Select(OfChannel).OfType<string>().FirstOrDefault();

    private static string? OfChannel(ReplicaChannel channel) =>
        channel switch
        {
            { IsConnected: false } => $"is not connected to its primary (Last_IO_Errno {channel.ConnectionError})",
            { IsApplying: false } => $"does not apply the log of its primary (Last_SQL_Errno {channel.ApplierError})",
            { Lag: > MaxLagSeconds } => $"is {channel.Lag} seconds behind its primary",
            _ => null,
        };

    private static string? OfSources(ReplicationState server, IReadOnlyList<ReplicationState> all) =>
        server.Channels.All(channel => server.FindSource(channel, all) is { Followers: > 0 })
            ? null
            : "follows a server that is not one of the restored members";
}
