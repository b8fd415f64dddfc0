using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Pipelines.Age;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>Problems that <c>dr-service check</c> reports before a backup runs into them.</summary>
public sealed class CheckTests : IDisposable
{
    private const string Unopened = "keys.not-opened-here";
    private const string Alone = "keys.opened-here-alone";
    private const string Untrusted = "keys.untrusted";
    private const string Unkept = "keys.authority-unkept";
    private readonly ProgramFixture _fixture = new("service-check");

    private Recipient Own => _fixture.Points.Identity.Recipient;

    [Theory]
    [InlineData("0 2 30 2 *", true)]
    [InlineData("0 0 2 * * ? 2020", true)]
    [InlineData("0 2 29 2 *", false)]
    public async Task Check_fails_for_a_schedule_that_never_fires(string cron, bool fails)
    {
        _fixture.Reconfigure("state: state", $"state: state\nschedule: {{backup: '{cron}'}}");

        var items = (await _fixture.RunAsync(ServiceProgram.RunAsync, "check", "--json")).Json["items"]!.AsArray();

        Assert.Equal(fails, items.Any(item => (string)item!["name"]! == "schedule" && !(bool)item["passed"]!));
    }

    [Fact]
    public async Task Check_reports_every_failure_and_leaves_nothing_behind()
    {
        _fixture.Reconfigure("key: signing.key", "key: lost.key");

        var run = await CheckAsync();

        Assert.Equal(12, run.ExitCode);
        Assert.Matches(@"(?m)^FAILED +signing key", run.Out);
        Assert.Matches(@"(?m)^FAILED +etcd ", run.Out);
        Assert.Matches(@"(?m)^ok +store ", run.Out);
        Assert.Contains("A backup would fail", run.Out, StringComparison.Ordinal);
        // the reason appears once
        Assert.Equal(2, run.Out.Split("there is no such file").Length);
        Assert.Empty(Directory.GetFiles(_fixture.PathOf("store"), "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Check_reports_database_problems_that_affect_a_backup_or_Rancher()
    {
        var variables = new Dictionary<string, string> { ["max_connections"] = "100" };
        await using var server = await MariaDbServer.StartAsync(new SqlServerOptions { Variables = variables });
        await server.ExecuteAsync("CREATE DATABASE cattle; CREATE TABLE cattle.old (id INT) ENGINE = MyISAM");
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"mysql: {{host: {server.Address}, user: root, passwordFile: {server.Root.PasswordFile}}}"
        );

        var check = await CheckAsync();

        Assert.Equal(3, check.ExitCode);
        Assert.Matches(@"(?m)^ok +mysql .*standalone, would be read by backup-stage", check.Out);
        Assert.Matches(@"(?m)^ok +mysql schema +cattle .*1 table", check.Out);
        Assert.Contains("SET GLOBAL max_connections = 151", check.Out, StringComparison.Ordinal);
        Assert.Contains("mysql.not-transactional", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_warns_about_uncaptured_Kubernetes_keys_until_escrow_is_declared()
    {
        _fixture.Clock = TimeProvider.System;
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        _fixture.Reconfigure("http://127.0.0.1:1", cluster.Endpoints[0]);
        Assert.Equal(0, (await CheckAsync()).ExitCode);

        await cluster.Gateway.PutAsync("/registry/namespaces/kube-system", "as an API server writes it");
        var unkept = await CheckAsync();
        var escrow = $"{{proven: {TimeProvider.System.GetUtcNow():yyyy-MM-dd}, what: all of them, where: a safe}}";
        _fixture.Reconfigure("    recipients:", $"    keys: {{escrow: [{escrow}]}}\n    recipients:");
        var kept = await CheckAsync();

        Assert.Equal(3, unkept.ExitCode);
        Assert.Contains("keys.none", unkept.Out, StringComparison.Ordinal);
        Assert.Equal(0, kept.ExitCode);
    }

    [Theory]
    [InlineData("identities: [identity.age]", "")]
    [InlineData("identity.age", "lost.age")]
    [InlineData("identity.age", "other.age")]
    public async Task Check_reports_that_no_local_identity_opens_the_points_of_a_cluster(string from, string to)
    {
        using var other = Identity.New(_fixture.Points.Random);
        _fixture.WriteSecret("other.age", other.ToSecretText());
        Assert.DoesNotContain(Unopened, (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Reconfigure(from, to);

        Assert.Contains(Unopened, (await CheckAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_reports_that_only_this_machine_opens_the_points_until_a_recipient_is_added()
    {
        using var other = Identity.New(_fixture.Points.Random);
        Assert.Contains(Alone, (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Reconfigure("recipients: [", $"recipients: [{other.Recipient}, ");

        Assert.DoesNotContain(Alone, (await CheckAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_reports_that_only_this_machine_opens_the_keys_though_others_open_the_points()
    {
        using var other = Identity.New(_fixture.Points.Random);
        _fixture.Reconfigure("recipients: [", $"recipients: [{other.Recipient}, ");
        CaptureKeys(other.Recipient, "/etc/hosts");
        Assert.DoesNotContain(Alone, (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Reconfigure($"keys: {{recipients: [{other.Recipient}]", $"keys: {{recipients: [{Own}]");

        Assert.Contains(Alone, (await CheckAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_reports_an_uncaptured_CA_key_unless_an_unreachable_host_may_have_it()
    {
        var made = TestCertificates.Create(_fixture.Folder, ["127.0.0.1"]);
        CaptureKeys(Own, made.AuthorityFile, made.ServerCertificateFile, made.ServerKeyFile);
        Assert.Contains(Unkept, (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Reconfigure("hosts: [", "hosts: [{name: far, address: 127.0.0.1, ssh: {port: 1}}, ");
        _fixture.Reconfigure("bundles: {", "bundles: {far: {host: far, paths: [/etc/hosts]}, ");
        var silent = await CheckAsync();

        Assert.Contains("keys.not-collected", silent.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(Unkept, silent.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[https://127.0.0.1:1]\n      tls: {ca: client.pem, certificate: client.pem, key: client.key}")]
    [InlineData("[http://127.0.0.1:1]\n    objects: {kubeconfig: admin.conf}")]
    public async Task Check_reports_its_client_certificate_before_it_expires(string login)
    {
        var now = _fixture.Points.Clock.GetUtcNow();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=dr", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now.AddDays(-325),
            now.AddDays(40)
        );
        _fixture.Write("client.pem", certificate.ExportCertificatePem());
        _fixture.WriteSecret("client.key", key.ExportPkcs8PrivateKeyPem());
        _fixture.Write(
            "admin.conf",
            "users: [{name: dr, user: {client-certificate: client.pem, client-key: client.key}}]"
        );
        _fixture.Reconfigure("[http://127.0.0.1:1]", login);
        Assert.DoesNotContain("keys.expiring", (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Points.Clock.Advance(TimeSpan.FromDays(15));

        Assert.Contains("keys.expiring", (await CheckAsync()).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("signing.pub.pem", "is not an Ed25519 private key")]
    [InlineData("gone/signing.key", "`dr-service keygen --signing-only --to")]
    [InlineData("store", "it is a folder")]
    public async Task Check_names_what_is_wrong_with_a_signing_key(string key, string reported)
    {
        _fixture.Reconfigure("key: signing.key", $"key: {key}");

        Assert.Contains(reported, (await CheckAsync()).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("  trusted: [signing.pub.pem]\n", "", "names no trusted key")]
    [InlineData("[signing.pub.pem]", "[lost.pub.pem]", "a new key does not help")]
    [InlineData("[signing.pub.pem]", "[signing.key]", "is not an Ed25519 public key")]
    public async Task Check_warns_that_no_point_can_be_proven_without_a_trusted_key(string from, string to, string why)
    {
        Assert.DoesNotContain(Untrusted, (await CheckAsync()).Out, StringComparison.Ordinal);

        _fixture.Reconfigure(from, to);

        var run = await CheckAsync();
        Assert.Contains(Untrusted, run.Out, StringComparison.Ordinal);
        Assert.Contains(why, run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_advises_fixing_the_permissions_of_an_exposed_identity_and_not_creating_another()
    {
        File.SetUnixFileMode(_fixture.PathOf("identity.age"), (UnixFileMode)0x1A4); // 0644

        var run = await CheckAsync();

        Assert.Contains($"chmod 600 {_fixture.PathOf("identity.age")}", run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("keygen", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_skips_the_lease_in_a_failing_store()
    {
        _fixture.Reconfigure("directory: store", "directory: gone");

        var run = await CheckAsync();

        Assert.Matches(@"(?m)^FAILED +store ", run.Out);
        Assert.DoesNotMatch(@"(?m)^\w+ +lease ", run.Out);
    }

    [Theory]
    [InlineData("check")]
    [InlineData("rbac")]
    public async Task The_hint_for_a_missing_kubeconfig_is_to_use_your_own_kubeconfig_first(string command)
    {
        _fixture.Reconfigure("[http://127.0.0.1:1]", "[http://127.0.0.1:1]\n    objects: {kubeconfig: gone.conf}");

        var run = await _fixture.RunAsync(ServiceProgram.RunAsync, command);

        Assert.Contains(
            "first set objects.kubeconfig to your own kubeconfig",
            run.Out + run.Error,
            StringComparison.Ordinal
        );
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Used instead of etcd.</summary>
    private void CaptureKeys(Recipient recipient, params string[] paths)
    {
        _fixture.Clock = TimeProvider.System;
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"keys: {{recipients: [{recipient}], hosts: [{{name: here, kind: local}}], "
                + $"bundles: {{all: {{host: here, paths: [{string.Join(", ", paths)}]}}}}}}"
        );
    }

    private Task<ProgramRun> CheckAsync() => _fixture.RunAsync(ServiceProgram.RunAsync, "check");
}
