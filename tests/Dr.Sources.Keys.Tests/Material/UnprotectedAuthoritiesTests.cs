using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KeyMaterial;
using Dr.Sources.Keys.Capture;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class UnprotectedAuthoritiesTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly BundleFile _certificate;
    private readonly BundleFile _key;

    public UnprotectedAuthoritiesTests() => (_certificate, _key) = _authority.Server(TestAuthority.Now.AddDays(60));

    [Fact]
    public void A_cluster_authority_whose_key_is_not_backed_up_is_reported_once()
    {
        var copy = _authority.File with { Path = "/etc/flannel/ca.crt" };

        var finding = Assert.Single(UnprotectedAuthorities.Evaluate(Facts(_authority.File, copy, _certificate, _key)));

        Assert.Equal(("keys.authority-unkept", Severity.Warning), (finding.Code, finding.Severity));
        Assert.Contains("CN=old authority", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_authority_whose_key_is_captured_is_not_reported() =>
        Assert.Empty(UnprotectedAuthorities.Evaluate(Facts(_authority.File, _authority.KeyFile, _certificate, _key)));

    [Theory]
    [InlineData("the recovery identity", true)]
    [InlineData("key of CN=old authority", false)]
    public void An_escrowed_authority_counts_as_protected_only_if_the_entry_names_it(string what, bool reported)
    {
        var facts = Facts(_authority.File, _certificate, _key) with { Escrow = [new EscrowFacts(what, 180)] };

        Assert.Equal(reported, UnprotectedAuthorities.Evaluate(facts).Any());
    }

    // For example a kubelet's own authority, whose key it discards, or a company-wide authority.
    [Fact]
    public void An_authority_that_appears_only_in_a_certificate_chain_is_not_reported()
    {
        var (older, _) = _authority.Server(TestAuthority.Now.AddDays(30));
        var chain = $"{TestAuthority.TextOf(older)}\n{TestAuthority.TextOf(_authority.File)}\n";
        var file = TestAuthority.Text("/var/lib/kubelet/pki/kubelet.crt", chain);

        Assert.Empty(UnprotectedAuthorities.Evaluate(Facts(file, _certificate, _key)));
    }

    [Fact]
    public void An_authority_that_issued_no_certificate_with_a_captured_key_is_not_reported() =>
        Assert.Empty(UnprotectedAuthorities.Evaluate(Facts(_authority.File, _certificate)));

    public void Dispose() => _authority.Dispose();

    private static KeyFacts Facts(params BundleFile[] files) =>
        new() { Bundles = [new BundleFacts("pki", "master-1", [.. files.Select(KeyReading.Facts)], [])] };
}
