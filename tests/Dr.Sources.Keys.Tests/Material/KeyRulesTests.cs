using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class KeyRulesTests : IDisposable
{
    private readonly TestAuthority _authority = new();

    [Fact]
    public void Complete_key_material_has_no_findings()
    {
        var (certificate, key) = _authority.Server(Day(60));

        Assert.Empty(Evaluate(Facts(_authority.File, _authority.KeyFile, certificate, key)));
    }

    [Theory]
    [InlineData(-1, "keys.expired")]
    [InlineData(29, "keys.expiring")]
    public void An_expired_or_expiring_certificate_is_reported(int days, string code)
    {
        var (certificate, key) = _authority.Server(Day(days));

        var finding = Assert.Single(Evaluate(Facts(certificate, key)));

        Assert.Equal((code, Severity.Warning), (finding.Code, finding.Severity));
        Assert.Contains("CN=kube-apiserver", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_certificate_inside_a_kubeconfig_is_checked_too()
    {
        var (certificate, _) = _authority.Server(Day(3));
        var data = Convert.ToBase64String(certificate.Content.Span);
        var kubeconfig = TestAuthority.Text(
            "/etc/kubernetes/admin.conf",
            $"apiVersion: v1\nkind: Config\nusers:\n- name: admin\n  user:\n    client-certificate-data: {data}\n"
        );

        var finding = Assert.Single(Evaluate(Facts(kubeconfig)));

        Assert.Equal("keys.expiring", finding.Code);
        Assert.Equal(KeyKind.Kubeconfig, KeyReading.Facts(kubeconfig).Kind);
    }

    [Fact]
    public void A_certificate_beside_the_key_of_another_renewal_is_reported()
    {
        var (certificate, _) = _authority.Server(Day(60));
        var (_, key) = _authority.Server(Day(60));

        var finding = Assert.Single(Evaluate(Facts(certificate, key)));

        Assert.Equal("keys.not-a-pair", finding.Code);
        Assert.Contains("apiserver.key", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_path_is_reported()
    {
        var facts = new KeyFacts { Bundles = [new BundleFacts("pki", "master-1", [], ["/etc/gone"])] };

        var finding = Assert.Single(Evaluate(facts));

        Assert.Equal(("keys.missing", Severity.Warning), (finding.Code, finding.Severity));
        Assert.Contains("/etc/gone on master-1", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: []\n")]
    [InlineData("""{"kind":"EncryptionConfiguration","apiVersion":"apiserver.config.k8s.io/v1","resources":[]}""")]
    public void An_encryption_configuration_is_recognized_in_any_notation(string text) =>
        Assert.Equal(KeyKind.EncryptionConfiguration, KeyReading.Facts(TestAuthority.Text("/etc/any", text)).Kind);

    [Theory]
    [InlineData("the recovery identity", false)]
    [InlineData("encryptionConfiguration of the API servers", true)]
    public void Whether_an_escrow_entry_unlocks_Secrets_depends_on_its_name(string what, bool unlocks)
    {
        var escrow = new EscrowFacts(what, 180);

        Assert.Equal(unlocks, new KeyFacts { Bundles = [], Escrow = [escrow] }.UnlocksSecrets(["key1"]));
    }

    [Theory]
    [InlineData("kind: EncryptionConfiguration\nkeys:\n- name: key1\n  secret: c2VjcmV0\n")]
    [InlineData("""{"kind":"EncryptionConfiguration","keys":[{"name":"key1","secret":"c2VjcmV0"}]}""")]
    public void A_file_of_former_keys_unlocks_no_Secrets(string text)
    {
        var facts = Facts(TestAuthority.Text("/etc/kubernetes/encryption.yaml", text));

        Assert.True(facts.UnlocksSecrets(["key1"]));
        Assert.False(facts.UnlocksSecrets(["key1", "key2"]));
        Assert.DoesNotContain("c2VjcmV0", $"{facts.ToJson()}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_k3s_key_with_a_timestamp_in_its_name_matches_the_prefix_recorded_in_etcd()
    {
        const string Rotated = """
            {"kind":"EncryptionConfiguration","keys":[{"name":"aescbckey-2026-11-02T23:44:48+01:00","secret":"c2VjcmV0"}]}
            """;

        var facts = Facts(TestAuthority.Text("/var/lib/rancher/k3s/server/cred/encryption-config.json", Rotated));

        Assert.True(facts.UnlocksSecrets(["aescbckey-2026-11-02T23"]));
        Assert.False(facts.UnlocksSecrets(["aescbckey"]));
    }

    [Fact]
    public void A_file_whose_key_names_an_older_release_did_not_record_is_assumed_to_match()
    {
        var file = new KeyFileFacts("/etc/kubernetes/encryption.yaml", KeyKind.EncryptionConfiguration, 1);
        var facts = new KeyFacts { Bundles = [new BundleFacts("pki", "master-1", [file], [])] };

        Assert.True(facts.UnlocksSecrets(["key1"]));
    }

    [Fact]
    public void A_key_that_differs_from_the_previous_point_gives_a_notice()
    {
        var (certificate, key) = _authority.Server(Day(60));
        var before = Facts(certificate, key);
        var (renewed, newKey) = _authority.Server(Day(90));

        var findings = new KeyRules(TestAuthority.Now, TimeSpan.FromDays(30)).Evaluate(Facts(renewed, newKey), before);

        Assert.All(
            findings,
            finding => Assert.Equal(("keys.changed", Severity.Notice), (finding.Code, finding.Severity))
        );
        Assert.Equal(2, findings.Count);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(-181, true)]
    [InlineData(-180, false)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Escrowed_material_must_be_verified_at_the_declared_interval(int? provenAgo, bool reported)
    {
        var today = DateOnly.FromDateTime(TestAuthority.Now.UtcDateTime);
        var escrow = new EscrowFacts("the recovery identity", 180, provenAgo is { } days ? today.AddDays(days) : null);

        var findings = Evaluate(new KeyFacts { Bundles = [], Escrow = [escrow] });

        Assert.Equal(reported, findings.Any(finding => finding.Code == "keys.escrow-unproven"));
    }

    [Fact]
    public void Facts_contain_only_public_key_data()
    {
        var (certificate, key) = _authority.Server(Day(60));

        var facts = $"{Facts(certificate, key, _authority.KeyFile).ToJson()}";

        Assert.DoesNotContain("PRIVATE", facts, StringComparison.Ordinal);
        Assert.DoesNotContain(TestAuthority.TextOf(key).Split('\n')[1], facts, StringComparison.Ordinal);
    }

    public void Dispose() => _authority.Dispose();

    private static DateTimeOffset Day(int days) => TestAuthority.Now.AddDays(days);

    private static KeyFacts Facts(params BundleFile[] files) =>
        new() { Bundles = [new BundleFacts("pki", "master-1", [.. files.Select(KeyReading.Facts)], [])] };

    private static IReadOnlyList<Finding> Evaluate(KeyFacts facts) =>
        new KeyRules(TestAuthority.Now, TimeSpan.FromDays(30)).Evaluate(facts, null);
}
