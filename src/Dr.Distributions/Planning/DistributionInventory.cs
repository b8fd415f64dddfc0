using System.Net;
using Dr.Distributions.Model;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Distributions.Planning;

/// <summary>The <c>distribution:</c> section of an inventory: its hosts form an RKE2 or k3s cluster.</summary>
public sealed record DistributionInventory(string Name)
{
    /// <summary>By host name: the lost node whose settings, labels and taints it takes over. A host of the same name needs no entry.</summary>
    public IReadOnlyDictionary<string, string> Replaces { get; init; } = new Dictionary<string, string>();

    /// <summary>An image with <c>sh</c> and <c>nc</c> for the probe pod; null probes from the network namespace of a pause pod.</summary>
    public string? ProbeImage { get; init; }

    /// <summary>How long members, nodes and workloads each have to become ready.</summary>
    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromMinutes(5);

    public static IReadOnlyList<HostEntry> NodesOf(Inventory inventory) =>
        [.. inventory.Hosts.Where(host => NodeRoles.IsServer(host.Roles) || host.Roles.Contains(RoleNames.Worker))];

    /// <summary>The server that gets the datastore.</summary>
    public static HostEntry FirstServerOf(Inventory inventory) =>
        inventory.Hosts.FirstOrDefault(host => host.Roles.Contains(RoleNames.Etcd))
        ?? inventory.Hosts.First(host => host.Roles.Contains(RoleNames.Master));

    public string PredecessorOf(string host) => Replaces.GetValueOrDefault(host, host);

    internal static DistributionInventory Read(YamlSection section, YamlSection root, Inventory inventory)
    {
        var replaces = section.SectionOrEmpty("replaces");
        foreach (var unknown in replaces.Keys.Except(inventory.Hosts.Select(host => host.Name)))
        {
            replaces.Problem(unknown, "is not the name of a host in this inventory");
        }

        if (!inventory.Hosts.Any(host => host.Roles.Contains(RoleNames.Master)))
        {
            root.Problem("hosts", "has no server: give at least one host the role master");
        }

        foreach (var host in NodesOf(inventory))
        {
            var problem =
                host.Kind != HostEntry.OverSsh ? "must be of kind ssh"
                : !IPAddress.TryParse(host.Address, out _) ? "needs an IP address; put a host name under ssh.address"
                : host.Name.Any(letter =>
                    !char.IsAsciiLetterLower(letter) && !char.IsAsciiDigit(letter) && letter is not ('-' or '.')
                )
                    ? "needs a lower-case DNS name, which becomes the name of its node"
                : null;
            if (problem is not null)
            {
                root.Problem("hosts", $"has {host.Name}, which {problem}");
            }
        }

        var standard = new DistributionInventory(section.Required("name", text => Distribution.Parse(text).Name));
        return standard with
        {
            Replaces = replaces.Keys.ToDictionary(host => host, replaces.RequiredText),
            ProbeImage = section.OptionalText("probeImage"),
            ReadyTimeout = section.Optional("readyTimeout", YamlValues.Duration, standard.ReadyTimeout),
        };
    }
}
