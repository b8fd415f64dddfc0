using System.Text.Json.Nodes;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Setup.Inventories;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;
using Dr.Sources.Kubeadm.Recovery;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class KubeadmConfigurationTests
{
    [Fact]
    public void Files_that_flags_name_are_required_and_logs_and_derived_certificates_are_not()
    {
        var files = SampleControlPlane.Files;

        Assert.Equal(["/etc/enc/config.yaml", "/etc/audit-k8s/policy.yaml"], files.Required.Except(files.Authorities));
        Assert.Equal(8, files.Authorities.Count());
        Assert.Equal(["/etc/kubernetes/pki", "/etc/enc"], files.Wanted.Except(files.Required));
        Assert.Equal(["kube-vip"], files.OtherPods.Select(pod => pod.Name));
    }

    [Fact]
    public void Flags_and_volumes_added_by_hand_move_to_the_new_machine_with_its_address()
    {
        var cluster = ClusterConfiguration(Written("v1beta3"));
        var server = cluster["apiServer"]!;

        Assert.Equal(
            ("10.1.0.1", "https://10.0.0.11", "/enc/config.yaml", "true", null),
            (
                Flag("bind-address"),
                Flag("oidc-issuer-url"),
                Flag("encryption-provider-config"),
                Flag("profiling"),
                Flag("advertise-address")
            )
        );
        Assert.Equal(
            ["/etc/enc ", "/etc/audit-k8s DirectoryOrCreate"],
            server["extraVolumes"]!.AsArray().Select(volume => $"{volume!["hostPath"]} {volume["pathType"]}")
        );
        Assert.Equal(
            "example.org:5000/k8s 3.5.9-0",
            $"{cluster["etcd"]!["local"]!["imageRepository"]} {cluster["etcd"]!["local"]!["imageTag"]}"
        );

        string? Flag(string name) => (string?)server["extraArgs"]![name];
    }

    [Theory]
    [InlineData("v1beta3", """{"snapshot-count":"5","initial-cluster-state":"existing"}""")]
    [InlineData(
        "v1beta4",
        """[{"name":"snapshot-count","value":"5"},{"name":"initial-cluster-state","value":"existing"}]"""
    )]
    public void Arguments_have_the_form_of_the_clusters_API_version(string version, string expected)
    {
        var text = KubeadmConfiguration.WithEtcdFlags(
            Written(version),
            [new Flag("initial-cluster-state", "existing")]
        );

        Assert.Equal(expected, ClusterConfiguration(text)["etcd"]!["local"]!["extraArgs"]!.ToJsonString());
    }

    [Fact]
    public void A_new_machine_replaces_the_node_of_its_name_then_of_its_address_then_any_of_its_role()
    {
        NewMachine[] machines =
        [
            new("a", "10.1.0.1", true),
            new("b", "10.0.0.2", true),
            new("cp1", "10.1.0.3", true),
            new("c", "10.1.0.4", true),
            new("d", "10.1.0.5", false),
        ];

        Assert.Equal(
            ["cp3", "cp2", "cp1", null, "w1"],
            InventoryText.Match(SampleControlPlane.Cluster().Nodes, machines).Select(machine => machine.Replaces)
        );
    }

    [Theory]
    [InlineData("api.example.org:443", "api.example.org:443")]
    [InlineData("10.0.0.100:6443", "10.0.0.100:6443")]
    [InlineData("10.0.0.2:6443", "10.0.0.2:6443")]
    [InlineData("10.0.0.3:6443", "10.1.0.1:6443")]
    [InlineData("cp3:6443", "10.1.0.1:6443")]
    [InlineData(null, "10.1.0.1:6443")]
    public void The_endpoint_changes_only_if_it_was_a_lost_machine(string? captured, string expected) =>
        Assert.Equal(
            expected,
            $"{InventoryText.EndpointFor(SampleControlPlane.Cluster(endpoint: captured), [new("a", "10.1.0.1", true), new("b", "10.0.0.2", true)])}"
        );

    [Theory]
    [InlineData("api.example.org", "api.example.org:6443")]
    [InlineData("fd00::1", "[fd00::1]:6443")]
    [InlineData("[fd00::1]:443", "[fd00::1]:443")]
    [InlineData("https://api.example.org:6443", null)]
    [InlineData("a#b", null)]
    [InlineData("", null)]
    public void An_endpoint_is_a_host_with_an_optional_port(string text, string? expected)
    {
        if (expected is null)
        {
            Assert.Throws<FormatException>(() => ControlPlaneEndpoint.Parse(text));
            return;
        }

        Assert.Equal(expected, $"{ControlPlaneEndpoint.Parse(text)}");
    }

    private static string Written(string version) =>
        new KubeadmConfiguration(
            new KubeadmMaterial(SampleControlPlane.Cluster(version), SampleControlPlane.Files),
            new KubeadmInventory(),
            ControlPlaneEndpoint.Parse("api.example.org")
        ).ForControlPlane(
            new HostEntry("new", "10.1.0.1", HostEntry.OverSsh, "/var/lib/dr") { Roles = ["master", "etcd"] },
            socket: null
        );

    private static JsonNode ClusterConfiguration(string documents) => JsonNode.Parse(documents.Split('\n')[0])!;
}
