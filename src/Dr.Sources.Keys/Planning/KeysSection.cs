using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>The <c>keys:</c> part of an inventory: which bundles of key material go where.</summary>
internal static class KeysSection
{
    public static KeysInventory? Read(YamlSection? section, IReadOnlyList<HostEntry> hosts)
    {
        if (section is null)
        {
            return null;
        }

        var bundles = section.RequiredSection("bundles");
        return new KeysInventory
        {
            Bundles = bundles.Keys.ToDictionary(name => name, name => Hosts(bundles, name, hosts)),
            Addresses = section.Section("addresses") is { } addresses
                ? addresses.Keys.ToDictionary(old => old, old => addresses.Required(old, Address) ?? "")
                : new Dictionary<string, string>(),
        };
    }

    private static IReadOnlyList<string> Hosts(YamlSection bundles, string name, IReadOnlyList<HostEntry> hosts)
    {
        var named = bundles.Values(name, YamlValues.Text);
        if (named.Count == 0)
        {
            bundles.Problem(name, "must name at least one host");
        }

        foreach (var unknown in named.Where(named => hosts.All(host => host.Name != named)))
        {
            bundles.Problem(name, $"names '{unknown}', which is not among hosts");
        }

        return [.. named.Distinct()];
    }

    private static string Address(string text) =>
        text == KeysInventory.OwnAddress || Uri.CheckHostName(text) != UriHostNameType.Unknown
            ? text
            : throw new FormatException($"'{text}' is neither an IP address nor a host name");
}
