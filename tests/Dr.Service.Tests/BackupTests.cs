using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Leases;
using Dr.Pipelines.Age;
using Dr.Service.Backups;
using Dr.Service.Watching;
using Dr.Signing;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Verification;

namespace Dr.Service.Tests;

public sealed class BackupTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("service-backup");

    [Fact]
    public async Task Check_then_backup_of_a_real_cluster_makes_a_point_that_opens()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 3 });
        Reach(cluster);

        var check = await RunAsync("check", "--json");
        var backup = await RunAsync("backup", "production", "--json");

        Assert.True(check.ExitCode == 0, check.ToString());
        Assert.Equal(
            3,
            check.Json["items"]!.AsArray().Count(item => item!["name"]!.GetValue<string>() == "etcd member")
        );
        Assert.True(backup.ExitCode == 0, backup.ToString());
        var id = RecoveryPointId.Parse(backup.Json["id"]!.GetValue<string>());
        var point = await _fixture.Points.Catalog.OpenAsync(id, CancellationToken.None);
        Assert.True((await _fixture.Points.VerifyAsync(point, VerificationDepth.Opened)).Passed);
        Assert.Equal("dr-service", point.Manifest.CreatedBy.Program);
    }

    [Fact]
    public async Task A_member_that_is_down_makes_check_and_backup_degraded_and_they_name_it()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 3 });
        Reach(cluster);
        await cluster.KillMemberAsync(2);

        var check = await RunAsync("check");
        var backup = await RunAsync("backup", "production");

        Assert.Equal((3, 3), (check.ExitCode, backup.ExitCode));
        Assert.Contains("etcd.member-down", check.Out, StringComparison.Ordinal);
        Assert.Contains("etcd.member-down", backup.Out, StringComparison.Ordinal);
        Assert.Contains("can be made, with warnings", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unreadable_keys_of_a_host_degrade_a_backup_and_check_reports_the_same()
    {
        var hosts = "[{name: here, kind: local}, {name: far, address: 127.0.0.1, ssh: {port: 1}}]";
        var bundles = "{near: {host: here, paths: [/etc/hosts]}, far: {host: far, paths: [/etc/hosts]}}";
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"keys: {{recipients: [{_fixture.Points.Identity.Recipient}], hosts: {hosts}, bundles: {bundles}}}"
        );

        var check = await RunAsync("check");
        var backup = RunAsync("backup", "production");
        // why: a backup retries such a host for more than a minute
        while (!backup.IsCompleted)
        {
            _fixture.Points.Clock.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
        }

        Assert.Equal((3, 3), (check.ExitCode, (await backup).ExitCode));
        Assert.Contains("keys.not-collected", check.Out, StringComparison.Ordinal);
        Assert.Contains("can be made, with warnings", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_respects_the_bandwidth_limit_of_its_store()
    {
        var key = new byte[2 << 20];
        _fixture.Points.Random.Fill(key);
        await File.WriteAllBytesAsync(_fixture.PathOf("large.key"), key);
        _fixture.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 1MiB");
        CaptureKeysAlone(_fixture.PathOf("large.key"));

        var backup = await RunAsync("backup", "production", "--json");

        // two seconds to write two MiB and two to read them back, less the bursts; without a limit that clock does not advance
        Assert.InRange(backup.Json["seconds"]!.GetValue<double>(), 3.6, 4.2);
    }

    [Fact]
    public async Task A_recipient_removed_during_a_signing_key_rotation_is_reported()
    {
        using var onCall = Identity.New(_fixture.Points.Random);
        using var next = SigningKey.New(_fixture.Points.Random);
        CaptureKeysAlone("/etc/hosts");
        _fixture.Reconfigure("    recipients: [", $"    recipients: [{onCall.Recipient}, ");
        var before = await RunAsync("backup", "production");
        _fixture.WriteSecret("next.key", next.ToSecretPem());
        _fixture.Write("next.pub.pem", next.Public.ToPem());
        _fixture.Reconfigure("key: signing.key", "key: next.key");
        _fixture.Reconfigure("trusted: [", "trusted: [next.pub.pem, ");
        _fixture.Reconfigure($"{onCall.Recipient}, ", "");

        var backup = await RunAsync("backup", "production");

        Assert.Equal((0, 3), (before.ExitCode, backup.ExitCode));
        Assert.Contains("keys.recipient-gone", backup.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Key_facts_in_the_format_of_another_release_do_not_fail_a_backup()
    {
        var facts = new JsonObject { ["bundles"] = "in its own way" };
        await _fixture.Points.PointAsync(new BytesSource("keys", ("keys/all.tar", [1])) { Facts = facts });
        CaptureKeysAlone("/etc/hosts");

        Assert.Equal(0, (await RunAsync("backup", "production")).ExitCode);
    }

    [Fact]
    public async Task A_cluster_that_cannot_be_reached_leaves_nothing_in_the_store()
    {
        _fixture.Clock = TimeProvider.System;

        var run = await RunAsync("backup", "production");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("hint: ", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Files(), file => file.Contains("/points/", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("key: signing.key", "key: lost.key")]
    [InlineData("  key: signing.key\n", "")]
    [InlineData("recipients: [", "# recipients: [")]
    [InlineData("key: signing.key", "key: open.key")]
    [InlineData("key: signing.key", "key: untrusted.key")]
    public async Task A_missing_key_is_reported_before_the_backup_starts(string from, string to)
    {
        using var untrusted = SigningKey.New(_fixture.Points.Random);
        _fixture.WriteSecret("untrusted.key", untrusted.ToSecretPem());
        _fixture.Write("open.key", _fixture.Points.SigningKey.ToSecretPem());
        File.SetUnixFileMode(_fixture.PathOf("open.key"), (UnixFileMode)0x1A4); // 0644
        _fixture.Reconfigure(from, to);

        var run = await RunAsync("backup", "production");

        Assert.Equal(12, run.ExitCode);
        Assert.Empty(Files());
    }

    [Fact]
    public async Task Duplicate_cluster_names_are_refused_before_the_backup_starts()
    {
        _fixture.Reconfigure("clusters:\n", "clusters:\n  - name: production\n");

        var run = await RunAsync("backup", "production");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("has two clusters named 'production'", run.Error, StringComparison.Ordinal);
        Assert.Empty(Files());
    }

    [Fact]
    public void An_unreadable_trusted_key_of_another_signer_does_not_prevent_signing()
    {
        _fixture.Reconfigure("trusted: [", "trusted: [lost.pub.pem, ");
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);

        using var key = new ConfiguredKeys(configuration, _ => null).ReadSigningKey();

        Assert.Equal(_fixture.Points.SigningKey.Public.Id, key.Public.Id);
    }

    [Theory]
    [InlineData(
        "endpoints: [http://127.0.0.1:1], user: root, passwordFile: open",
        "etcd:\n      endpoints: [http://127.0.0.1:1]",
        "etcd: {"
    )]
    [InlineData(
        "host: 127.0.0.1, user: dr, passwordFile: open",
        "etcd:\n      endpoints: [http://127.0.0.1:1]",
        "mysql: {"
    )]
    public async Task A_password_that_others_can_read_is_refused_by_check_and_by_backup(
        string with,
        string from,
        string section
    )
    {
        _fixture.Write("open", "a-password");
        File.SetUnixFileMode(_fixture.PathOf("open"), (UnixFileMode)0x1A4); // 0644
        _fixture.Reconfigure(from, $"{section}{with}}}");

        foreach (var command in new[] { new[] { "backup", "production" }, ["check"] })
        {
            var run = await RunAsync(command);

            Assert.Equal(12, run.ExitCode);
            Assert.Contains("other users can read it", run.Out + run.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("a-password", run.Out + run.Error, StringComparison.Ordinal);
        }

        Assert.DoesNotContain(Files(), file => file.Contains("/points/", StringComparison.Ordinal));
    }

    [Fact, Slow]
    public async Task The_service_fails_a_partial_backup_so_that_it_is_retried_and_the_retry_adds_no_useless_point()
    {
        await using var server = await MariaDbServer.StartAsync();
        await server.ExecuteAsync("CREATE DATABASE cattle; CREATE TABLE cattle.one (id INT PRIMARY KEY)");
        _fixture.Write("open", "a-password");
        File.SetUnixFileMode(_fixture.PathOf("open"), (UnixFileMode)0x1A4); // 0644
        _fixture.Reconfigure(
            "    recipients:",
            $"      user: root\n      passwordFile: open\n    mysql: {{host: {server.Address}, user: root, passwordFile: {server.Root.PasswordFile}}}\n    recipients:"
        );
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        var environment = Unattended.At(_fixture.Folder, TimeProvider.System);
        using var catalogs = new ClusterCatalogs(configuration, environment);
        var work = new BackupJob(configuration, environment, catalogs, IdleQueue.Create());
        var dueAt = TimeProvider.System.GetUtcNow();

        var first = await Assert.ThrowsAsync<DrException>(BackUpAsync);
        await Assert.ThrowsAsync<KeyException>(BackUpAsync);

        Assert.Equal(ErrorCode.Failed, first.Code);
        var point = Assert.Single((await _fixture.Points.Catalog.ListAsync(CancellationToken.None)).Points).Point;
        Assert.Equal(("mysql", "etcd"), (Assert.Single(point.Sources), Assert.Single(point.Missing)));

        Task BackUpAsync() =>
            work.DoAsync(configuration.Clusters[0], dueAt, _fixture.Points.Silent, CancellationToken.None);
    }

    [Fact]
    public async Task A_concurrent_run_is_refused_and_names_the_lease_holder()
    {
        var other = new StoreLeases(
            _fixture.Points.Store,
            _fixture.Points.Layout,
            new OtherHolder(),
            _fixture.Points.Clock
        );
        await using var lease = await other.AcquireAsync("backup of somebody else", CancellationToken.None);

        var run = await RunAsync("backup", "production");

        Assert.Equal(11, run.ExitCode);
        Assert.Contains("process 4711 on elsewhere", run.Error, StringComparison.Ordinal);
        Assert.Contains("held by process 4711 on elsewhere", (await RunAsync("check")).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup", "production", "more")]
    [InlineData("backup", "prodction")]
    [InlineData("restore")]
    public async Task An_invalid_command_line_runs_nothing(params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("\nhint: ", run.Error, StringComparison.Ordinal);
        Assert.Empty(Files());
    }

    [Fact]
    public async Task With_several_clusters_the_hint_shows_how_to_name_one()
    {
        _fixture.Reconfigure("clusters:\n", "clusters:\n  - name: staging\n");

        var run = await RunAsync("rbac");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("hint: name one with `dr-service rbac NAME`", run.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _fixture.Dispose();

    private void Reach(EtcdCluster cluster)
    {
        _fixture.Clock = TimeProvider.System;
        _fixture.Reconfigure("http://127.0.0.1:1", string.Join(", ", cluster.Endpoints));
    }

    /// <summary>Needs no server. Time advances only while a caller waits.</summary>
    private void CaptureKeysAlone(string path)
    {
        _fixture.Clock = new SkippingClock();
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"keys: {{recipients: [{_fixture.Points.Identity.Recipient}], hosts: [{{name: here, kind: local}}], "
                + $"bundles: {{all: {{host: here, paths: [{path}]}}}}}}"
        );
    }

    private string[] Files() => Directory.GetFiles(_fixture.PathOf("store"), "*", SearchOption.AllDirectories);

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(ServiceProgram.RunAsync, arguments);

    private sealed class OtherHolder : ILeaseHolders
    {
        public LeaseHolder Current { get; } = new("elsewhere", "boot", 4711, 1);

        public bool IsCertainlyDead(LeaseHolder holder) => false;
    }
}
