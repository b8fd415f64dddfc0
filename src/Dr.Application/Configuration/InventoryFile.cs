using Dr.Errors;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Planning;

namespace Dr.Application.Configuration;

/// <summary>Reads an inventory, as docs/reference/inventory.md describes it.</summary>
public static class InventoryFile
{
    private const string Page = "docs/reference/inventory.md";

    /// <param name="modules">Null: the built-in ones.</param>
    /// <exception cref="ConfigurationException">The file has errors; all are reported together.</exception>
    /// <exception cref="DrException">The file cannot be read (<see cref="ErrorCode.Usage"/>).</exception>
    public static Inventory Read(string path, IReadOnlyList<ISourceModule>? modules = null) =>
        YamlFile.Read(path, Page, root => Root(root, modules ?? SourceModules.BuiltIn));

    /// <inheritdoc cref="YamlFile.Parse{T}"/>
    public static Inventory Parse(string text, string path) =>
        YamlFile.Parse(text, path, Page, root => Root(root, SourceModules.BuiltIn));

    private static Inventory Root(YamlSection root, IReadOnlyList<ISourceModule> modules)
    {
        var cluster = root.Required("cluster", YamlValues.Cluster);
        var defaults = HostSection.Defaults(root.Section("defaults"));
        var inventory = new Inventory(cluster, root.List("hosts", host => HostSection.Read(host, defaults)));
        // etcd is read last, because another module may describe its members.
        inventory = modules
            .OrderBy(module => module.Name == RestoreParts.Etcd)
            .Aggregate(inventory, (read, module) => module.ReadInventory(root, read));
        // An inventory without any other section describes etcd members.
        if (new PartCatalog(modules).PlacedIn(inventory).Count == 0)
        {
            inventory = EtcdModule.ReadMembers(root, inventory);
        }

        if (inventory.Etcd is not null || inventory.Hosts.Count > 0)
        {
            InventoryRules.CheckHosts(root, inventory.Hosts);
        }

        return inventory;
    }
}
