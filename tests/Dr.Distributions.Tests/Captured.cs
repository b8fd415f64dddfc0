using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Distributions.Model;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;

namespace Dr.Distributions.Tests;

/// <summary>Material and inventories for the tests of pure code.</summary>
internal static class Captured
{
    public static ClusterNode Node(string name, string address, params string[] roles) =>
        new(
            name,
            address,
            roles.Length > 0,
            new JsonObject(roles.Select(role => KeyValuePair.Create(NodeRoles.LabelPrefix + role, (JsonNode?)"true"))),
            [],
            null
        );

    public static NodeSettings Settings(
        string config,
        string arguments = "",
        params (string Path, string Text)[] others
    ) =>
        new(
            Distribution.K3s,
            [
                NodeSettings.NewFile("/etc/rancher/k3s/config.yaml", config),
                NodeSettings.FileOf(
                    new(
                        $"/usr/local/bin/k3s server {arguments}".Split(' '),
                        new Dictionary<string, string> { ["K3S_URL"] = "https://old:6443", ["NO_PROXY"] = "a\"$b" }
                    )
                ),
                .. others.Select(file => NodeSettings.NewFile(file.Path, file.Text)),
            ]
        );

    /// <param name="nodes">One without settings was not read.</param>
    public static DistributionMaterial Material(params (ClusterNode Node, NodeSettings? Settings)[] nodes) =>
        new(
            new("k3s", "v1.33.1+k3s1", Datastore.Etcd, "/bootstrap/0", [.. nodes.Select(node => node.Node)], [], []),
            new([
                NodeSettings.NewFile("/d/server/token", "for-servers\n"),
                NodeSettings.NewFile("/d/server/agent-token", "for-agents\n"),
            ]),
            nodes.Where(node => node.Settings is not null).ToDictionary(node => node.Node.Name, node => node.Settings!)
        );

    /// <param name="hosts">Each as <c>NAME ADDRESS ROLES</c>.</param>
    public static Inventory Inventory(string replaces, params string[] hosts) =>
        InventoryFile.Parse(
            $"cluster: a\ndefaults: {{kind: ssh}}\ndistribution: {{name: k3s, replaces: {{{replaces}}}}}\nhosts:\n"
                + string.Concat(
                    hosts
                        .Select(host => host.Split(' '))
                        .Select(host => $"- {{name: {host[0]}, address: {host[1]}, roles: [{host[2]}]}}\n")
                ),
            "/etc/dr/inventory.yaml"
        );
}
