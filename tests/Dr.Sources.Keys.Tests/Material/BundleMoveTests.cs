using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Dr.Infrastructure.KeyMaterial;
using Dr.Randomness;
using Dr.Sources.Keys.Recovery;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class BundleMoveTests : IDisposable
{
    private static readonly DateTimeOffset s_soon = TestAuthority.Now.AddDays(60);
    private readonly TestAuthority _authority = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_certificate_for_an_old_address_is_reissued_for_the_same_key_by_the_same_authority(bool rsa)
    {
        using var authority = new TestAuthority(rsa);
        var (certificate, key) = authority.Server(s_soon, "10.0.0.11", "10.43.0.1");

        var (files, findings) = Move(("10.0.0.11", "10.66.0.7"), ("master.old.example", "master.new.example"))
            .Apply([authority.File, authority.KeyFile, certificate, key]);

        Assert.Empty(findings);
        Assert.Equal(authority.File, files[0]);
        Assert.Equal(key, files[3]);
        using var old = Load(certificate);
        using var renewed = Load(files[2]);
        var names = Assert.Single(renewed.Extensions.OfType<X509SubjectAlternativeNameExtension>());
        Assert.Equal([IPAddress.Parse("10.66.0.7"), IPAddress.Parse("10.43.0.1")], names.EnumerateIPAddresses());
        Assert.Equal(["master.new.example"], names.EnumerateDnsNames());
        Assert.Contains("spiffe://cluster/apiserver", names.Format(false), StringComparison.Ordinal);
        Assert.Equal(old.PublicKey.ExportSubjectPublicKeyInfo(), renewed.PublicKey.ExportSubjectPublicKeyInfo());
        Assert.Equal(old.Subject, renewed.Subject);
        Assert.Equal(old.Extensions.Count, renewed.Extensions.Count);
        Assert.NotEqual(old.SerialNumber, renewed.SerialNumber);
        Assert.True(IsTrusted(renewed, authority.Certificate));
    }

    [Theory]
    [InlineData("10.0.0.11", "node7.new.example")]
    [InlineData("master.old.example", "10.66.0.7")]
    public void An_address_may_become_a_name_and_a_name_an_address(string old, string now)
    {
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.11");

        var (files, _) = Move((old, now)).Apply([_authority.File, _authority.KeyFile, certificate, key]);

        using var renewed = Load(files[2]);
        Assert.True(renewed.MatchesHostname(now));
        Assert.False(renewed.MatchesHostname(old));
    }

    [Theory]
    [InlineData("")]
    [InlineData("    ")]
    public void A_certificate_in_one_file_with_its_key_is_reissued_and_the_key_is_kept(string indent)
    {
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.11");
        var lines = $"{TestAuthority.TextOf(certificate)}\n{TestAuthority.TextOf(key)}\n# büro".Split('\n');
        var site = TestAuthority.Text("/etc/haproxy/site.pem", string.Join('\n', lines.Select(line => indent + line)));

        var (files, findings) = Move(("10.0.0.11", "10.66.0.7")).Apply([_authority.File, _authority.KeyFile, site]);

        Assert.Empty(findings);
        using var renewed = Load(files[2]);
        Assert.True(renewed.MatchesHostname("10.66.0.7"));
        var text = TestAuthority.TextOf(files[2]);
        Assert.EndsWith(TestAuthority.TextOf(site)[^200..], text, StringComparison.Ordinal);
        Assert.All(text.Split('\n'), line => Assert.StartsWith(indent, line, StringComparison.Ordinal));
    }

    [Fact]
    public void A_new_certificate_never_outlives_its_authority()
    {
        var (certificate, key) = _authority.Server(TestAuthority.Now.AddDays(360), "10.0.0.11");

        var (files, _) = new BundleMove(
            new Dictionary<string, string> { ["10.0.0.11"] = "10.66.0.7" },
            TestAuthority.Now.AddDays(200),
            new SystemRandomSource()
        ).Apply([_authority.File, _authority.KeyFile, certificate, key]);

        using var renewed = Load(files[2]);
        Assert.Equal(_authority.Certificate.NotAfter, renewed.NotAfter);
    }

    [Fact]
    public void A_new_certificate_is_backdated_to_tolerate_a_clock_half_a_day_ahead()
    {
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.1");

        var (files, _) = Move(("10.0.0.1", "10.6.0.7")).Apply([_authority.File, _authority.KeyFile, certificate, key]);

        using var renewed = Load(files[2]);
        Assert.True(renewed.NotBefore.ToUniversalTime() <= TestAuthority.Now.UtcDateTime.AddHours(-14));
    }

    [Fact]
    public void A_certificate_shared_by_all_members_is_kept_if_it_already_names_the_new_address()
    {
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.11", "10.0.0.12");

        // why without the authority's key: it is not needed in this case
        var (files, findings) = Move(("10.0.0.11", "10.0.0.12")).Apply([_authority.File, certificate, key]);

        Assert.Equal(certificate, files[1]);
        Assert.Empty(findings);
    }

    [Fact]
    public void Of_two_authorities_with_the_same_name_the_original_signer_reissues_the_certificate()
    {
        using var other = new TestAuthority();
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.11");
        BundleFile[] files =
        [
            other.File with
            {
                Path = "/etc/kubernetes/pki.old/ca.crt",
            },
            other.KeyFile with
            {
                Path = "/etc/kubernetes/pki.old/ca.key",
            },
            _authority.File,
            _authority.KeyFile,
            certificate,
            key,
        ];

        var (moved, _) = Move(("10.0.0.11", "10.66.0.7")).Apply(files);

        using var renewed = Load(moved[4]);
        Assert.True(IsTrusted(renewed, _authority.Certificate));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_certificate_whose_authority_has_no_usable_private_key_is_kept_and_reported(bool isLocked)
    {
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.11");
        var authority = isLocked ? WithLockedKey(_authority) : _authority.File;

        var (files, findings) = Move(("10.0.0.11", "10.66.0.7")).Apply([authority, certificate, key]);

        Assert.Equal(certificate, files[1]);
        var finding = Assert.Single(findings);
        Assert.Equal(("keys.not-renewed", certificate.Path), (finding.Code, finding.Subject));
    }

    [Theory]
    [InlineData("server: https://10.0.0.11:6443", "server: https://10.66.0.7:6443")]
    [InlineData("--advertise-address=10.0.0.11 \\", "--advertise-address=10.66.0.7 \\")]
    [InlineData("[\"10.0.0.11\",\"10.0.0.12\"]", "[\"10.66.0.7\",\"10.0.0.12\"]")]
    [InlineData("10.0.0.111 10.0.0.1 110.0.0.11 10.0.0.11.nip.io", "10.0.0.111 10.0.0.1 110.0.0.11 10.0.0.11.nip.io")]
    [InlineData("the end is 10.0.0.11.", "the end is 10.66.0.7.")]
    [InlineData("--cluster-cidr=10.0.0.0/16 10.0.0.11-10.0.0.19", "--cluster-cidr=10.0.0.0/16 10.0.0.11-10.0.0.19")]
    public void The_old_address_in_text_is_replaced_only_as_a_whole_word(string before, string after)
    {
        var (files, _) = Move(("10.0.0.11", "10.66.0.7")).Apply([TestAuthority.Text("/etc/x.conf", before)]);

        Assert.Equal(after, TestAuthority.TextOf(files[0]));
    }

    [Fact]
    public void Binary_files_and_files_without_an_old_address_are_unchanged()
    {
        var binary = TestAuthority.Text("/etc/x.bin", "") with { Content = new byte[] { 0xFF, 0x00, (byte)'1' } };
        var (certificate, key) = _authority.Server(s_soon, "10.0.0.12");
        BundleFile[] captured = [binary, certificate, key, _authority.File, _authority.KeyFile];

        var (files, findings) = Move(("10.0.0.11", "10.66.0.7")).Apply(captured);

        Assert.Equal(captured, files);
        Assert.Empty(findings);
    }

    [Fact]
    public void An_archive_of_configurations_stays_byte_for_byte()
    {
        var archive = TestAuthority.Text("/etc/old.tar", "admin.conf\0\0server: https://10.0.0.11:6443\n\0\0");

        var (files, _) = Move(("10.0.0.11", "10.66.0.7")).Apply([archive]);

        Assert.Equal(archive, files[0]);
    }

    [Fact]
    public void Text_in_another_encoding_gets_the_new_address_too()
    {
        var unit = TestAuthority.Text("/etc/x.service", "") with
        {
            Content = Encoding.Latin1.GetBytes("# büro\n--bind-address=10.0.0.11"),
        };

        var (files, _) = Move(("10.0.0.11", "10.66.0.7")).Apply([unit]);

        Assert.Equal("# büro\n--bind-address=10.66.0.7", Encoding.Latin1.GetString(files[0].Content.Span));
    }

    public void Dispose() => _authority.Dispose();

    private static BundleMove Move(params (string Old, string New)[] addresses) =>
        new(addresses.ToDictionary(pair => pair.Old, pair => pair.New), TestAuthority.Now, new SystemRandomSource());

    private static BundleFile WithLockedKey(TestAuthority authority)
    {
        var lockedWith = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        using var key = authority.Certificate.GetECDsaPrivateKey()!;
        var pem = key.ExportEncryptedPkcs8PrivateKeyPem("a passphrase", lockedWith);
        return TestAuthority.Text(authority.File.Path, $"{TestAuthority.TextOf(authority.File)}\n{pem}");
    }

    private static X509Certificate2 Load(BundleFile file) =>
        X509CertificateLoader.LoadCertificate(X509Certificate2.CreateFromPem(TestAuthority.TextOf(file)).RawData);

    private static bool IsTrusted(X509Certificate2 certificate, X509Certificate2 authority)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = TestAuthority.Now.UtcDateTime;
        return chain.Build(certificate);
    }
}
