using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class KubeadmInventoryTests
{
    private const string Text = """
        cluster: prod
        defaults: {kind: ssh}
        hosts:
          - {name: cp, address: 10.0.0.1, roles: [master, etcd]}
          - {name: w, address: 10.0.0.2, roles: [worker]}
        kubeadm: {replaces: {cp: old}}
        """;

    [Fact]
    public void Every_control_plane_gets_a_member_in_kubeadms_data_directory() =>
        Assert.Equal(
            [
                new EtcdMemberEntry(
                    "cp",
                    "cp",
                    new Uri("https://10.0.0.1:2379"),
                    new Uri("https://10.0.0.1:2380"),
                    "/var/lib/etcd"
                )
                {
                    Replaces = "old",
                },
            ],
            InventoryFile.Parse(Text, "/i.yaml").RequiredEtcd.Members
        );

    [Theory]
    [InlineData("[master, etcd]", "[master]", "both roles")]
    [InlineData("10.0.0.2", "w.example.org", "IP address")]
    [InlineData("name: w,", "name: W,", "lower-case")]
    [InlineData("{cp: old}", "{typo: old}", "typo")]
    [InlineData("kubeadm: {", "kubeadm: {rehearsalEgress: [registry.example.org], ", "registry.example.org")]
    [InlineData("kubeadm:", "etcd: {unit: etcd}\nkubeadm:", "unit")]
    public void What_kubeadm_cannot_use_is_refused(string from, string to, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<ConfigurationException>(() => InventoryFile.Parse(Text.Replace(from, to), "/i.yaml")).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("etcd")]
    [InlineData("kubeadm")]
    public void Etcd_and_kubeadm_are_restored_together_or_not_at_all(string only)
    {
        var inventory = InventoryFile.Parse(Text, "/i.yaml");

        Assert.Equal(
            ["etcd", "kubeadm"],
            RestoreScope
                .Of(SourceModules.BuiltInParts, ["etcd", "kubeadm", "objects"], inventory, [only], inPlace: true)
                .Parts
        );
        Assert.Equal(
            ErrorCode.Usage,
            Assert
                .Throws<DrException>(() =>
                    RestoreScope.Of(SourceModules.BuiltInParts, [only], inventory, [], inPlace: false)
                )
                .Code
        );
    }
}
