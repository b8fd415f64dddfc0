using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Inventories;

/// <summary>The inventory in docs/reference/inventory.md is valid, with every key that it names.</summary>
public sealed partial class DocumentedInventoryTests
{
    [Fact]
    public void The_documented_example_is_read()
    {
        var inventory = InventoryFile.Parse(Example("quotaBytes"), "/etc/dr/inventory.yaml");

        Assert.Equal(new WantedVersions("19.03", "1.20", "3.5"), inventory.Versions);
        Assert.Equal(8L << 30, inventory.RequiredEtcd.QuotaBytes);
        Assert.Equal(
            ("cattle_test", 3),
            (inventory.RequiredMySql.NameOf("cattle"), inventory.RequiredMySql.RancherNodes)
        );
    }

    [Fact]
    public void The_documented_hosts_over_ssh_are_read()
    {
        var host = Assert.Single(InventoryFile.Parse(Example("hostKey"), "/etc/dr/inventory.yaml").Hosts);

        Assert.Equal("/var/lib/dr", host.Directory);
        Assert.Equal(("10.0.0.11", "root", false), (host.Ssh!.Address, host.Ssh.User, host.Ssh.Sudo));
        Assert.StartsWith("ssh-ed25519 AAAA", host.Ssh.HostKey, StringComparison.Ordinal);
    }

    [Fact]
    public void The_documented_services_are_read()
    {
        const string Hosts = """
            cluster: production
            defaults: {kind: ssh}
            hosts:
              - {name: a, address: 10.0.0.1, roles: [master, rancher, worker, load-balancer]}

            """;

        var services = InventoryFile
            .Parse(Hosts + Example("kube-scheduler"), "/etc/dr/inventory.yaml")
            .RequiredServices;

        Assert.Equal(["master", "worker", "load-balancer", "rancher"], services.Groups.Select(group => group.Role));
        Assert.Equal(TimeSpan.FromMinutes(2), services.Groups[0].Within);
    }

    [Fact]
    public void The_documented_load_balancer_is_read()
    {
        const string Hosts = """
            cluster: production
            defaults: {kind: ssh}
            hosts:
              - {name: rancher-1, address: 10.0.0.1, roles: [rancher]}
              - {name: rancher-2, address: 10.0.0.2, roles: [rancher]}
              - {name: worker-1, address: 10.0.0.3, roles: [worker]}

            """;

        var balancer = InventoryFile.Parse(Hosts + Example("silence"), "/etc/dr/inventory.yaml").RequiredLoadBalancer;

        Assert.Equal(("10.0.0.16", "/etc/dr/ca.pem"), (balancer.Address, balancer.Ca));
        Assert.Equal(
            ["rancher-1:8080", "rancher-2:8080", "worker-1:30080"],
            balancer.Backends.Select(place => $"{place}")
        );
    }

    /// <summary>The first example that contains that word.</summary>
    private static string Example(string word) =>
        Yaml()
            .Matches(File.ReadAllText(Page()))
            .Select(match => match.Groups[1].Value)
            .First(example => example.Contains(word, StringComparison.Ordinal));

    private static string Page([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../docs/reference/inventory.md"));

    [GeneratedRegex("```yaml\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Yaml();
}
