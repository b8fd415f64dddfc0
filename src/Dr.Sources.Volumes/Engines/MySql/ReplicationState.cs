using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>What a running server reports about its replication. Pure.</summary>
/// <param name="claim">As <c>NAMESPACE/CLAIM</c>.</param>
/// <param name="values">What <c>replication.sh</c> has printed, by name.</param>
internal sealed partial class ReplicationState(string claim, ILookup<string, string> values)
{
    public string Claim => claim;

    /// <summary>Differs for each server, and in each backup.</summary>
    public string Id => $"{claim} {Value("time")}";

    public IReadOnlyList<ReplicaChannel> Channels { get; } = ReplicaChannel.Parse(values["channel"]);

    public int Followers => values["follower"].Count();

    public bool HasReplicationAccount => Value("accounts") is not ("" or "0");

    public bool IsWritable => Value("read_only") == "OFF";

    public bool HasGroupReplication => Value("group_replication_group_name") != "";

    /// <summary>Whether its workers may commit a transaction before an earlier one.</summary>
    public bool MayHaveGaps =>
        OfReplica("preserve_commit_order") == "OFF" && OfReplica("parallel_workers") is not ("0" or "1");

    /// <summary>The UUID of its Galera cluster; null if it has none.</summary>
    public string? Galera =>
        Value("wsrep_on") != "OFF" && Value("wsrep_cluster_state_uuid") is { Length: > 0 } uuid ? uuid : null;

    public string GaleraView => Value("view");

    /// <summary>Without arbitrators, which have no address.</summary>
    public int GaleraSize => Value("wsrep_incoming_addresses").Split(',', StringSplitOptions.RemoveEmptyEntries).Length;

    public bool IsInPrimaryComponent => Value("wsrep_cluster_status") == "Primary";

    public bool IsSynced => Value("wsrep_local_state_comment") == "Synced";

    /// <summary>Whether it has an address that leads to the same server from another namespace.</summary>
    public bool HasAbsoluteAddress =>
        !Channels.Select(channel => channel.Host).Concat(GaleraHosts).All(RelativeHost().IsMatch);

    private IEnumerable<string> GaleraHosts =>
        Value("wsrep_cluster_address")
            .Split("://")[^1]
            .Split('?')[0]
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(address => address.Split(':')[0]);

    /// <summary>Server ids and UUIDs prove nothing, because other pairs and copies have the same.</summary>
    /// <returns>Null unless exactly one server has the other end of the connection, or else the name of its host.</returns>
    public ReplicationState? FindSource(ReplicaChannel channel, IEnumerable<ReplicationState> servers)
    {
        var candidates = servers
            .Where(server => server != this)
            .Where(server => !channel.IsConnected || server.Value("server_id") == $"{channel.SourceId}")
            .ToList();
        if (channel.IsConnected && candidates.FindAll(server => IsConnectedTo(server, channel)) is [var connected])
        {
            return connected;
        }

        return candidates.FindAll(server => Names(server, channel)) is [var named] ? named : null;
    }

    private IEnumerable<int> FollowerPorts() =>
        values["follower"].Select(address => int.TryParse(address.Split(':')[^1], null, out var port) ? port : 0);

    // A Service changes the addresses of a connection, and usually keeps the port of the client.
    private bool IsConnectedTo(ReplicationState server, ReplicaChannel channel) =>
        server.FollowerPorts().Any(port => values["tcp"].Contains($"{port:X4} {channel.Port:X4}"));

    private bool Names(ReplicationState server, ReplicaChannel channel)
    {
        var pod = server.Value("hostname");
        var space = ClaimName.Of(claim).Namespace;
        var isHost = channel.Host.Split('.') switch
        {
            ["localhost"] or ["127", "0", "0", "1"] => pod == Value("hostname"),
            [var name, .. var rest] when name == pod => IsLocal([.. rest.Skip(1)]),
            [var service, .. var rest] => pod == $"{service}-0" && IsLocal(rest),
            _ => false,
        };
        return isHost && server.Value("port") == $"{channel.Port}";

        bool IsLocal(string[] domain) => domain is [] || (domain is [_] or [_, "svc", ..] && domain[0] == space);
    }

    private string Value(string name) => values[name].FirstOrDefault("");

    private string OfReplica(string name) => values[$"replica_{name}"].FirstOrDefault(Value($"slave_{name}"));

    // The pod itself, a Service, or a pod of a StatefulSet with its Service.
    [GeneratedRegex(@"^(127\.0\.0\.1|[a-z][\w-]*|([\w-]+)-\d+\.\2(-[\w-]+)?)$")]
    private static partial Regex RelativeHost();
}
