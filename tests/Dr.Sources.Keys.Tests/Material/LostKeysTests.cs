using Dr.Capture;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Sources.Keys.Capture;
using Dr.Testing.Points;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class LostKeysTests : IDisposable
{
    private readonly PointFixture _fixture = new();
    private readonly TestAuthority _authority = new();

    [Fact]
    public async Task A_key_that_vanishes_from_a_captured_folder_is_reported_for_days_even_after_a_night_without_its_host()
    {
        var encryption = TestAuthority.Text("/etc/kubernetes/encryption.yaml", "kind: EncryptionConfiguration\n");
        var whole = await _fixture.PointAsync(Captured(_authority.File, _authority.KeyFile, encryption));
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        _fixture.Recent = [await _fixture.PointAsync(Source()), whole];
        _fixture.Clock.Advance(TimeSpan.FromDays(1));

        var report = await _fixture.Backup(Captured(_authority.File)).RunAsync(CancellationToken.None);

        Assert.Equal(
            [$"pki: {_authority.KeyFile.Path}", $"pki: {encryption.Path}"],
            report.Findings.Select(finding => finding.Subject)
        );
        Assert.All(
            report.Findings,
            finding =>
            {
                Assert.Equal("keys.gone", finding.Code);
                Assert.Contains($"{whole.Id}", finding.Message, StringComparison.Ordinal);
            }
        );
        Assert.True(report.Degraded);
    }

    [Fact]
    public async Task A_certificate_that_has_lost_its_key_is_reported_even_if_a_key_with_another_number_exists()
    {
        var (one, oneKey) = Pair("/etc/etcd/pki/node-1");
        var (two, twoKey) = Pair("/etc/etcd/pki/node-2");
        _fixture.Recent = [await _fixture.PointAsync(Captured(one, oneKey, two, twoKey))];
        _fixture.Clock.Advance(TimeSpan.FromDays(1));

        var report = await _fixture.Backup(Captured(one, oneKey, two)).RunAsync(CancellationToken.None);

        Assert.Equal($"pki: {twoKey.Path}", Assert.Single(report.Findings).Subject);
    }

    [Fact]
    public async Task Keys_of_a_removed_bundle_are_reported_and_those_of_an_unreachable_host_are_not()
    {
        var (one, oneKey) = Pair("/etc/etcd/server");
        var pki = Bundle("pki", _authority.File, _authority.KeyFile);
        _fixture.Recent = [await _fixture.PointAsync(Source(pki, Bundle("etcd", one, oneKey)))];
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        var unread = new LeftOut("keys/etcd.tar", "master-1 does not answer");

        var forgotten = await _fixture.Backup(Source(pki)).RunAsync(CancellationToken.None);
        var away = await _fixture.Backup(Source(unread, pki)).RunAsync(CancellationToken.None);

        var finding = Assert.Single(forgotten.Findings);
        Assert.Equal(("keys.gone", $"etcd: {oneKey.Path}"), (finding.Code, finding.Subject));
        Assert.Contains("dr.yaml", finding.Hint, StringComparison.Ordinal);
        Assert.Empty(away.Findings);
    }

    [Fact]
    public async Task A_key_that_was_never_captured_or_was_renewed_moved_or_rotated_is_not_reported_as_lost()
    {
        var (certificate, key) = Pair("/etc/kubernetes/pki/apiserver");
        var (renewed, newKey) = Pair("/etc/kubernetes/pki/apiserver");
        var (_, moved) = Pair("/etc/etcd/peer");
        var (old, oldKey) = Pair("/etc/haproxy/certs/site-2025-11-01");
        var (rotated, rotatedKey) = Pair("/etc/haproxy/certs/site-2026-11-01");
        _fixture.Recent = [await _fixture.PointAsync(Captured(_authority.File, certificate, key, moved, old, oldKey))];
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        moved = moved with { Path = "/etc/etcd/pki/member.key" };
        var now = Source(Bundle("pki", _authority.File, renewed, newKey, rotated, rotatedKey), Bundle("etcd", moved));

        var report = await _fixture.Backup(now).RunAsync(CancellationToken.None);

        Assert.Empty(report.Findings);
    }

    public void Dispose()
    {
        _fixture.Dispose();
        _authority.Dispose();
    }

    private (BundleFile Certificate, BundleFile Key) Pair(string path)
    {
        var (certificate, key) = _authority.Server(TestAuthority.Now.AddDays(60));
        return (certificate with { Path = $"{path}.crt" }, key with { Path = $"{path}.key" });
    }

    private ISource Captured(params BundleFile[] files) => Source(Bundle("pki", files));

    private static BundleFacts Bundle(string name, params BundleFile[] files) =>
        new(name, "master-1", [.. files.Select(KeyReading.Facts)], []);

    private ISource Source(params BundleFacts[] bundles) => Source(new LeftOut("nothing", "a test"), bundles);

    private ISource Source(LeftOut leftOut, params BundleFacts[] bundles) =>
        new ComparedSource(
            new BytesSource(KeyFacts.SourceName, ("keys/pki.tar", [1]))
            {
                Facts = new KeyFacts { Bundles = bundles }.ToJson(),
                LeftOut = leftOut,
            },
            report => LostKeys.Since(_fixture.Recent, report)
        );
}
