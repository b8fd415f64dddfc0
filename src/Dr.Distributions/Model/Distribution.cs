using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Distributions.Model;

/// <summary>RKE2 or k3s. RKE2 embeds the server of k3s, so they differ mainly in names.</summary>
/// <param name="JoinPort">The port of a server that other nodes join.</param>
public sealed record Distribution(string Name, string ServerUnit, int JoinPort)
{
    public const string Page = "docs/reference/rke2-and-k3s.md";

    public static Distribution Rke2 { get; } = new("rke2", "rke2-server", 9345);

    public static Distribution K3s { get; } = new("k3s", "k3s", 6443);

    public static IReadOnlyList<Distribution> All { get; } = [Rke2, K3s];

    public string AgentUnit => $"{Name}-agent";

    public string ConfigFolder => $"/etc/rancher/{Name}";

    /// <exception cref="FormatException">It is neither.</exception>
    public static Distribution Parse(string name) =>
        All.FirstOrDefault(known => known.Name == name) ?? throw new FormatException($"'{name}' must be rke2 or k3s");

    /// <summary>Recognises one by the suffix of its version, or by an annotation that it gives every node. Null for any other cluster.</summary>
    public static Distribution? Of(string version, IReadOnlyList<JsonObject> nodes) =>
        All.FirstOrDefault(known =>
            version.Contains($"+{known.Name}", StringComparison.Ordinal)
            || nodes.Any(node => node.Annotation($"{known.Name}.io/node-args") is not null)
        );

    public string UnitOf(IReadOnlyList<string> roles) => NodeRoles.IsServer(roles) ? ServerUnit : AgentUnit;

    /// <param name="name">Without the prefix, such as <c>TOKEN</c>.</param>
    public string Variable(string name) => $"{Name.ToUpperInvariant()}_{name}";
}
