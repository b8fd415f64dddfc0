using System.Text;
using Dr.EtcdObjects.Comparison;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Application.Tests.Proving;

public sealed class SecretLocksTests
{
    [Fact]
    public void Secrets_need_the_keys_with_which_they_were_last_written()
    {
        var locks = new SecretLocks();
        locks.Add(Record("/registry/secrets/shop/db", "k8s:enc:aescbc:v1:key1:sealed"));
        locks.Add(Record("/registry/secrets/shop/old", "k8s:enc:aescbc:v1:key0:sealed"));
        locks.Add(Record("/registry/secrets/shop/plain", "k8s:enc:aescbc:v1:key0:sealed"));
        locks.Add(Record("/registry/configmaps/shop/db", "k8s:enc:aescbc:v1:other:sealed"));
        Assert.Equal(["key0", "key1"], locks.Keys);

        locks.Add(Record("/registry/secrets/shop/db", "k8s:enc:kms:v2:plugin:sealed: anything"));
        locks.Add(Record("/registry/secrets/shop/old", ""));
        locks.Add(Record("/registry/secrets/shop/plain", "k8s"));

        Assert.Equal(["plugin"], locks.Keys);
    }

    [Fact]
    public void Uncaptured_keys_are_reported_for_a_Kubernetes_cluster_and_not_for_a_plain_etcd()
    {
        var locks = new SecretLocks();
        locks.Add(Record("/registry/namespaces/kube-system-of-mine", "another program's"));
        Assert.Empty(locks.Evaluate(null));

        locks.Add(Record("/registry/namespaces/kube-system", "an API server's"));

        Assert.Equal("keys.none", Assert.Single(locks.Evaluate(null)).Code);
        var container = new KeyFileFacts("/etc/dr/containers/rancher-server.json", KeyKind.Other, 1);
        Assert.Equal("keys.none", Assert.Single(locks.Evaluate(Captured(container))).Code);
        Assert.Empty(locks.Evaluate(new KeyFacts { Bundles = [], Escrow = [new EscrowFacts("all of them", 180)] }));
        // why: they are declared, and no machine answered that night
        Assert.Empty(locks.Evaluate(new KeyFacts { Bundles = [] }));
    }

    [Fact]
    public void A_KMS_that_encrypts_Secrets_needs_escrow_even_if_its_configuration_is_captured()
    {
        var locks = new SecretLocks();
        locks.Add(Record("/registry/secrets/shop/db", "k8s:enc:kms:v2:plugin:sealed"));
        var file = new KeyFileFacts("/etc/kubernetes/encryption.yaml", KeyKind.EncryptionConfiguration, 1);
        var captured = Captured(file with { KeyNames = ["plugin"] });

        Assert.Equal("proof.secrets-locked", Assert.Single(locks.Evaluate(captured)).Code);
        Assert.Empty(locks.Evaluate(captured with { Escrow = [new EscrowFacts("the KMS of the cluster", 180)] }));
    }

    private static KeyFacts Captured(KeyFileFacts file) =>
        new() { Bundles = [new BundleFacts("one", "host-1", [file], [])] };

    // Fields 1 and 5 of mvccpb.KeyValue.
    private static byte[] Record(string key, string value) =>
        [
            0x0A,
            (byte)key.Length,
            .. Encoding.UTF8.GetBytes(key),
            0x2A,
            (byte)value.Length,
            .. Encoding.UTF8.GetBytes(value),
        ];
}
