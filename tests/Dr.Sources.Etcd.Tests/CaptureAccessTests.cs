using Dr.Errors;
using Dr.Sources.Etcd.Client;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;
using EtcdMember = Dr.Sources.Etcd.Client.EtcdMember;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Members that reject the client, and members that the client does not trust.</summary>
public sealed class CaptureAccessTests(SecuredMembers members) : IClassFixture<SecuredMembers>, IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("access");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_wrong_password_is_reported_and_not_printed()
    {
        var connection = As("root", "sesame-open");

        var e = await FailAsync(connection);

        Assert.Contains("invalid user ID or password", e.Message, StringComparison.Ordinal);
        Assert.Contains("password file", e.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame-open", e.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_without_the_root_role_gets_an_error_that_names_the_role()
    {
        (await members.Password.ExecAsync(["user", "add", "reader:sesame"])).Succeeded();

        var e = await FailAsync(As("reader", "sesame"));

        Assert.Contains("needs the root role", e.Message, StringComparison.Ordinal);
        Assert.Contains("grant-role", e.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_user_the_error_names_the_required_root_role()
    {
        var e = await FailAsync(CaptureScenario.ConnectionTo(members.Password) with { User = null });

        Assert.Contains("needs the root role", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_password_file_is_a_configuration_error()
    {
        var connection = CaptureScenario.ConnectionTo(members.Password) with
        {
            User = new EtcdUser("root", "/nowhere/password"),
        };

        var e = await FailAsync(connection);

        Assert.Equal(ErrorCode.Usage, e.Code);
        Assert.Contains("/nowhere/password", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalidated_token_is_fetched_again()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new EtcdClusterOptions
            {
                Members = 1,
                Authentication = true,
                ExtraFlags = ["--auth-token-ttl=1"],
            }
        );
        using var member = Member(CaptureScenario.ConnectionTo(cluster));
        await member.HashKvAsync(0, TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        // why: a restart invalidates every token at once, whereas waiting for expiry would depend on timing
        await cluster.StopMemberAsync(0);
        await cluster.StartMemberAsync(0);

        await member.HashKvAsync(0, TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_certificate_of_another_authority_is_refused_and_described()
    {
        var other = TestCertificates.Create(_folder.SubFolder("other"), ["127.0.0.1"]);
        var tls = new EtcdTlsOptions(
            other.AuthorityFile,
            members.Tls.Certificates!.CertificateFile,
            members.Tls.Certificates.KeyFile
        );

        var e = await FailAsync(CaptureScenario.ConnectionTo(members.Tls) with { Tls = tls });

        Assert.Contains("does not come from the configured certificate authority", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_for_another_name_is_refused_and_its_names_are_reported()
    {
        var files = members.Tls.Certificates!;
        var tls = new EtcdTlsOptions(files.AuthorityFile, files.CertificateFile, files.KeyFile, "etcd.example.org");

        var e = await FailAsync(CaptureScenario.ConnectionTo(members.Tls) with { Tls = tls });

        Assert.Contains("is for other names: localhost", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_certificate_is_checked_against_the_configured_server_name()
    {
        var files = members.Tls.Certificates!;
        var tls = new EtcdTlsOptions(files.AuthorityFile, files.CertificateFile, files.KeyFile, "localhost");

        var captured = await new CaptureScenario(
            CaptureScenario.ConnectionTo(members.Tls) with
            {
                Tls = tls,
            }
        ).CaptureAsync();

        Assert.Empty(captured.Degrading);
    }

    [Fact]
    public async Task An_expired_server_certificate_is_refused_with_its_dates()
    {
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(30));
        var connection = CaptureScenario.ConnectionTo(members.Tls) with
        {
            Tls = new EtcdTlsOptions(members.Tls.Certificates!.AuthorityFile),
        };
        using var member = new EtcdMember(connection.Endpoints[0], connection, clock);

        var e = await Assert.ThrowsAsync<EtcdException>(() =>
            member.GetStatusAsync(TestContext.Current.CancellationToken)
        );

        Assert.Equal(EtcdErrorKind.Tls, e.Kind);
        Assert.Contains("its certificate is valid from", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_expired_client_certificate_is_refused_before_any_request()
    {
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(30));
        var connection = CaptureScenario.ConnectionTo(members.Tls);

        var e = Assert.Throws<DrException>(() => new EtcdMember(connection.Endpoints[0], connection, clock));

        Assert.Equal(ErrorCode.Usage, e.Code);
        Assert.Contains("client certificate", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_client_certificate_is_reported_as_missing()
    {
        var connection = CaptureScenario.ConnectionTo(members.Tls) with
        {
            Tls = new EtcdTlsOptions(members.Tls.Certificates!.AuthorityFile),
        };

        var e = await FailAsync(connection);

        Assert.Contains(
            "it asks for a client certificate, and none is configured",
            e.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_client_certificate_that_the_members_do_not_trust_is_a_TLS_failure()
    {
        var other = TestCertificates.Create(_folder.SubFolder("stranger"), ["127.0.0.1"]);
        var tls = new EtcdTlsOptions(members.Tls.Certificates!.AuthorityFile, other.CertificateFile, other.KeyFile);

        // About one connection in a hundred breaks before the member's alert is read.
        await Parallel.ForAsync(
            0,
            50,
            async (_, _) =>
            {
                var e = await FailAsync(CaptureScenario.ConnectionTo(members.Tls) with { Tls = tls });

                Assert.Contains("TLS failed", e.Message, StringComparison.Ordinal);
                Assert.Contains("client certificate", e.Hint, StringComparison.Ordinal);
            }
        );
    }

    [Fact]
    public async Task Endpoints_of_two_clusters_are_a_configuration_error()
    {
        await using var other = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await using var another = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        var connection = CaptureScenario.ConnectionTo(other);
        connection = connection with { Endpoints = [.. connection.Endpoints, new Uri(another.Endpoints[0])] };

        var e = await FailAsync(connection);

        Assert.Equal(ErrorCode.Usage, e.Code);
        Assert.Contains("2 clusters", e.Message, StringComparison.Ordinal);
    }

    private static EtcdMember Member(EtcdConnectionOptions connection) =>
        new(connection.Endpoints[0], connection, TimeProvider.System);

    private EtcdConnectionOptions As(string user, string password)
    {
        var file = _folder.File(user);
        File.WriteAllText(file, password + "\n");
        return CaptureScenario.ConnectionTo(members.Password) with { User = new EtcdUser(user, file) };
    }

    private static Task<DrException> FailAsync(EtcdConnectionOptions connection) =>
        Assert.ThrowsAnyAsync<DrException>(() => new CaptureScenario(connection).CaptureAsync());
}
