using Dr.LiveCluster.Nodes;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Distributions.Model;

/// <summary>The roles of a node, as an inventory names them. A server has <c>master</c>, <c>etcd</c> or both.</summary>
public static class NodeRoles
{
    public const string LabelPrefix = "node-role.kubernetes.io/";

    public static bool IsServer(IReadOnlyList<string> roles) =>
        roles.Any(role => role is RoleNames.Master or RoleNames.Etcd);

    /// <summary>In a fixed order, and without the roles that do not concern a node.</summary>
    public static IReadOnlyList<string> Of(bool isMaster, bool hasEtcd) =>
        (isMaster, hasEtcd) switch
        {
            (true, true) => [RoleNames.Master, RoleNames.Etcd],
            (true, false) => [RoleNames.Master],
            (false, true) => [RoleNames.Etcd],
            _ => [RoleNames.Worker],
        };

    public static IReadOnlyList<string> Of(HostEntry host) =>
        Of(host.Roles.Contains(RoleNames.Master), host.Roles.Contains(RoleNames.Etcd));

    public static IReadOnlyList<string> Of(ClusterNode node) =>
        Of(Has(node, "control-plane") || Has(node, "master"), Has(node, "etcd"));

    private static bool Has(ClusterNode node, string role) => node.Labels.ContainsKey(LabelPrefix + role);
}
