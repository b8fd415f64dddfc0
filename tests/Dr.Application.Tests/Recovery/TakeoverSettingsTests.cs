using System.Text;
using Dr.Application.Configuration;
using Dr.Json;
using Dr.Recovery;
using Dr.Sources.Volumes.Planning;

namespace Dr.Application.Tests.Recovery;

public sealed class TakeoverSettingsTests
{
    private const string Hosts = """
        cluster: production
        defaults: {kind: ssh}
        hosts: [{name: a, address: 10.0.0.1, roles: [ROLES]}]

        """;

    [Theory]
    [InlineData("worker", "volumes: {kubeconfig: admin.conf}")]
    [InlineData("worker", "objects: {kubeconfig: admin.conf}")]
    [InlineData("worker", "mysql: {host: db, user: dr, passwordFile: password, tls: {ca: ca.pem}}")]
    [InlineData("etcd", "etcd: {user: root, passwordFile: password}")]
    [InlineData("master, etcd", "kubeadm: {etcdutl: etcdutl}")]
    public void No_path_of_the_first_machine_remains(string roles, string section)
    {
        var text = Hosts.Replace("ROLES", roles, StringComparison.Ordinal) + section;

        var taken = Encoding.UTF8.GetString(DrJson.ToBytes(TakeOver(text, text)));

        Assert.Contains("/second/", taken, StringComparison.Ordinal);
        Assert.DoesNotContain("/first/", taken, StringComparison.Ordinal);
    }

    // A rehearsal refuses the key, because it may lead to the real cluster.
    [Fact]
    public void A_run_without_a_kubeconfig_for_volumes_does_not_get_one()
    {
        var hosts = Hosts.Replace("ROLES", "worker", StringComparison.Ordinal);

        Assert.Null(
            TakeOver(hosts + "volumes: {}", hosts + "volumes: {kubeconfig: admin.conf}").RequiredVolumes.Kubeconfig
        );
    }

    private static Inventory TakeOver(string first, string second)
    {
        var here = InventoryFile.Parse(second, "/second/inventory.yaml");
        return SourceModules.BuiltIn.Aggregate(
            InventoryFile.Parse(first, "/first/inventory.yaml"),
            (planned, module) => module.TakeOver(planned, here)!
        );
    }
}
