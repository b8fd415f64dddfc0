using System.Text;
using System.Text.Json.Nodes;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class DataKeysTests
{
    [Theory]
    [InlineData("mariadb-root-password", "a", "b", true)]
    [InlineData("LDAP_ADMIN_PASSWORD", "a", "b", true)]
    [InlineData("ghost", "a", "b", true)]
    [InlineData("signing.pem", "-----BEGIN PRIVATE KEY-----\na", "-----BEGIN PRIVATE KEY-----\nb", true)]
    [InlineData("DATABASE_URL", "postgres://app:a@db:5432/app", "postgres://app:b@db:5432/app", true)]
    [InlineData("DATABASE_URL", "postgres://app:a@live.example/app", "postgres://app:b@test.example/app", false)]
    [InlineData("password", "a", "a", false)]
    [InlineData("DB_HOST", "a", "b", false)]
    [InlineData("AWS_SECRET_ACCESS_KEY", "a", "b", false)]
    [InlineData("ca.crt", "-----BEGIN CERTIFICATE-----\na", "-----BEGIN CERTIFICATE-----\nb", false)]
    public void A_value_comes_with_the_data_unless_it_belongs_to_the_cluster(
        string key,
        string stored,
        string live,
        bool comes
    ) =>
        Assert.Equal(
            comes ? [key] : [],
            DataKeys.Differing(Secret("Opaque", key, stored), Secret("Opaque", key, live))
        );

    [Theory]
    [InlineData("kubernetes.io/tls")]
    [InlineData("kubernetes.io/service-account-token")]
    [InlineData("kubernetes.io/dockerconfigjson")]
    [InlineData("helm.sh/release.v1")]
    public void The_target_keeps_its_certificates_tokens_pull_secrets_and_records(string type) =>
        Assert.Empty(DataKeys.Differing(Secret(type, "key", "a"), Secret(type, "key", "b")));

    [Theory]
    [InlineData("kube-system", true)]
    [InlineData("cattle-fleet-system", true)]
    [InlineData("longhorn-system", true)]
    [InlineData("p-x7k2m", true)]
    [InlineData("booking-system", false)]
    [InlineData("user-store", false)]
    [InlineData("kubecost", false)]
    [InlineData("default", false)]
    public void Only_known_namespaces_belong_to_the_system(string name, bool isOfSystem) =>
        Assert.Equal(isOfSystem, StoredNamespaces.IsOfSystem(name));

    private static JsonObject Secret(string type, string key, string value) =>
        new()
        {
            ["type"] = type,
            ["data"] = new JsonObject { [key] = Convert.ToBase64String(Encoding.UTF8.GetBytes(value)) },
        };
}
