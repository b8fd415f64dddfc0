using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Capture;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;
using Dr.Sources.Kubeadm.Recovery;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class NodeConfigurationTests
{
    [Theory]
    [InlineData("cp1", false, "/etc/enc/config.yaml", true)]
    [InlineData("cp1", false, "/etc/audit-k8s/policy.yaml", false)]
    [InlineData("cp1", true, "/etc/audit-k8s/policy.yaml", true)]
    [InlineData("cp2", true, "/etc/audit-k8s/policy.yaml", false)]
    [InlineData("cp1", true, "/etc/haproxy/haproxy.cfg", false)]
    public void A_file_replaces_an_existing_one_only_if_the_cluster_shares_it_or_it_rolls_back_that_machine(
        string node,
        bool wasJoined,
        string path,
        bool replaces
    )
    {
        var material = new KubeadmMaterial(SampleControlPlane.Cluster(), SampleControlPlane.Files);
        var files = material
            .Files.Authorities.Select(authority => File(authority))
            .Concat(material.Files.Files)
            .ToList();
        material = material with { Files = new(files), Nodes = new([.. NodeFiles.Below("cp1", files)]) };

        Assert.Equal(replaces, PrepareAction.Replaces(Node(material, node, "master"), File(path), wasJoined));
    }

    [Fact]
    public void A_new_machine_gets_the_kubelet_settings_of_its_predecessor_without_its_identity()
    {
        var cluster = SampleControlPlane.Cluster();
        var kubelet = new KubeletSettings(
            [new("provider-id", "old"), new("node-ip", "10.0.0.9"), new("healthz-bind-address", "10.0.0.9")],
            new JsonObject { ["maxPods"] = 50, ["providerID"] = "old" }
        );
        var node = Node(
            new KubeadmMaterial(
                cluster with
                {
                    Nodes = [cluster.Node("w1")! with { Kubelet = kubelet }],
                },
                SampleControlPlane.Files
            ),
            "w1",
            "worker"
        );

        Assert.Equal(
            ["healthz-bind-address=10.1.0.1", "node-ip=10.1.0.1"],
            node.Registration(null)["kubeletExtraArgs"]!.AsArray().Select(flag => $"{flag!["name"]}={flag["value"]}")
        );
        Assert.Equal("""[{"op":"add","path":"/maxPods","value":50}]""", Encoding.UTF8.GetString(node.KubeletPatch()));
    }

    [Fact]
    public void The_topology_labels_of_a_storage_driver_are_left_to_the_driver()
    {
        var node = SampleControlPlane.Cluster().Node("w1")! with
        {
            Labels = new JsonObject { ["tier"] = "gold", ["topology.example.org/node"] = "w1" },
        };
        var driver = JsonNode.Parse(
            """{"metadata": {"name": "w1"}, "spec": {"drivers": [{"topologyKeys": ["topology.example.org/node"]}]}}"""
        )!;

        Assert.Equal(["tier"], node.WithoutTopology([driver.AsObject()]).Labels.Select(label => label.Key));
    }

    [Fact]
    public void Files_that_other_files_name_are_found_by_absolute_and_relative_paths()
    {
        BundleFile[] files =
        [
            File("/etc/audit-k8s/policy.yaml", "kubeConfigFile: \"/audit/hook.conf\""),
            File("/etc/audit-k8s/hook.conf", "client-key: tls/hook.key\nserver: https://example.org/audit"),
        ];

        Assert.Equal(
            ["/etc/audit-k8s/hook.conf", "/etc/audit-k8s/tls/hook.key"],
            ConfigurationPaths.NamedByFiles(SampleControlPlane.Files.Component(StaticPod.ApiServer), files).Order()
        );
    }

    [Theory]
    [InlineData("providers: [{aescbc: {}}]", 0)]
    [InlineData("providers: [{kms: {}}]", 1)]
    public void A_KMS_is_reported_before_the_disaster(string encryption, int count) =>
        Assert.Equal(
            Enumerable.Repeat("secrets", count),
            RebuildLimits
                .Of(
                    new KubeadmMaterial(
                        SampleControlPlane.Cluster(),
                        new([.. SampleControlPlane.Files.Files, File("/etc/enc/config.yaml", encryption)])
                    )
                )
                .Select(finding => finding.Subject)
        );

    [Theory]
    [InlineData("w1", "w1", "10.1.0.1", true)]
    [InlineData("w2", "w1", "10.1.0.1", false)]
    [InlineData("w1", "api.example.org", "10.1.0.1", false)]
    [InlineData("w1", "w1", "10.96.0.1", false)]
    public void A_serving_certificate_is_approved_only_for_the_names_of_the_node_that_asks(
        string requester,
        string name,
        string address,
        bool isApproved
    )
    {
        using var key = ECDsa.Create();
        var (request, names) = (
            new CertificateRequest("CN=system:node:w1, O=system:nodes", key, HashAlgorithmName.SHA256),
            new SubjectAlternativeNameBuilder()
        );
        names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        var spec = new JsonObject
        {
            ["signerName"] = "kubernetes.io/kubelet-serving",
            ["username"] = $"system:node:{requester}",
            ["request"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(request.CreateSigningRequestPem())),
        };

        Assert.Equal(
            isApproved,
            ServingCertificates.MayApprove(new JsonObject { ["spec"] = spec }, "w1", [IPAddress.Parse("10.1.0.1")])
        );
    }

    private static NodeConfiguration Node(KubeadmMaterial material, string name, string role) =>
        new(
            material,
            new KubeadmInventory(),
            new HostEntry(name, "10.1.0.1", HostEntry.OverSsh, "/var/lib/dr") { Roles = [role] }
        );

    private static BundleFile File(string path, string text = "") =>
        new(path, UnixFileMode.UserRead, "root", "root", Encoding.UTF8.GetBytes(text));
}
