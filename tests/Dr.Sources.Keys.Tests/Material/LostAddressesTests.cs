using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Sources.Keys.Recovery;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class LostAddressesTests : IDisposable
{
    private readonly TestAuthority _authority = new();

    [Fact]
    public void A_file_that_names_lost_machines_is_reported_once_with_all_of_them()
    {
        const string Balancer = "server b 10.0.0.12:80\nserver c 10.0.0.13:80\nserver d 10.0.0.133:80\n# 10.0.0.12";

        var finding = Assert.Single(Evaluate(TestAuthority.Text("/etc/haproxy/haproxy.cfg", Balancer)));

        Assert.Equal((Severity.Warning, "/etc/haproxy/haproxy.cfg"), (finding.Severity, finding.Subject));
        Assert.Contains(" refers to 10.0.0.12, 10.0.0.13 of ", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_in_the_text_before_a_certificate_is_not_reported()
    {
        var (certificate, _) = _authority.Server(TestAuthority.Now.AddDays(9), "10.0.0.12");
        var text = $"X509v3 Subject Alternative Name:\n  IP Address:10.0.0.12\n{TestAuthority.TextOf(certificate)}";

        Assert.Empty(Evaluate(TestAuthority.Text("/etc/etcd/pki/server.crt", text)));
    }

    public void Dispose() => _authority.Dispose();

    private static IEnumerable<Finding> Evaluate(BundleFile file) =>
        LostAddresses.Evaluate([file], ["10.0.0.12", "10.0.0.13"]);
}
