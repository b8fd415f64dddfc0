using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Tests;

/// <summary>A control plane at 10.0.0.1 whose manifests were edited by hand.</summary>
internal static class SampleControlPlane
{
    private const string ApiServer = """
        metadata: {name: kube-apiserver}
        spec:
          containers:
            - command:
                - kube-apiserver
                - --advertise-address=10.0.0.1
                - --bind-address=10.0.0.1
                - --oidc-issuer-url=https://10.0.0.11
                - --tls-cert-file=/etc/kubernetes/pki/apiserver.crt
                - --encryption-provider-config
                - /enc/config.yaml
                - --audit-log-path=/audit/audit.log
                - --audit-policy-file=/audit/policy.yaml
                - --profiling
              volumeMounts:
                - {name: k8s-certs, mountPath: /etc/kubernetes/pki}
                - {name: ca-certs, mountPath: /etc/ssl/certs}
                - {name: enc, mountPath: /enc, readOnly: true}
                - {name: audit, mountPath: /audit}
          volumes:
            - {name: k8s-certs, hostPath: {path: /etc/kubernetes/pki}}
            - {name: ca-certs, hostPath: {path: /etc/ssl/certs}}
            - {name: enc, hostPath: {path: /etc/enc/}}
            - {name: audit, hostPath: {path: /etc/audit-k8s, type: Directory}}
        """;

    public static ControlPlaneFiles Files { get; } =
        new([
            Manifest("kube-apiserver.bak", "metadata: {name: kube-apiserver}\nspec: {containers: [{command: [old]}]}"),
            Manifest("kube-apiserver.yaml", ApiServer),
            Manifest(
                "etcd.yaml",
                "metadata: {name: etcd}\nspec: {containers: [{image: 'example.org:5000/k8s/etcd:3.5.9-0', command: [etcd, --name=old, --snapshot-count=5]}]}"
            ),
            .. ((string[])["kube-controller-manager", "kube-scheduler", "kube-vip"]).Select(name =>
                Manifest($"{name}.yaml", $"metadata: {{name: {name}}}\nspec: {{containers: [{{}}]}}")
            ),
        ]);

    public static KubeadmCluster Cluster(string apiVersion = "v1beta4", string? endpoint = "api.example.org:6443") =>
        new(
            new JsonObject { ["apiVersion"] = $"kubeadm.k8s.io/{apiVersion}", ["controlPlaneEndpoint"] = endpoint },
            [],
            endpoint ?? "10.0.0.1:6443",
            "/var/lib/etcd",
            [],
            [Node("cp1", "10.0.0.1"), Node("cp2", "10.0.0.2"), Node("cp3", "10.0.0.3"), Node("w1", "10.0.0.9")],
            []
        );

    private static ClusterNode Node(string name, string address) => new(name, address, name[0] == 'c', [], [], null);

    private static BundleFile Manifest(string name, string text) =>
        new($"{StaticPod.Folder}/{name}", UnixFileMode.UserRead, "root", "root", Encoding.UTF8.GetBytes(text));
}
