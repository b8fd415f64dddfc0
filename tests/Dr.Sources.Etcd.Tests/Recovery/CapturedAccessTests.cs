using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

[Collection(RestoreCollection.Name)]
[Slow]
public sealed class CapturedAccessTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_with_TLS_and_passwords_is_restored_without_client_certificates_and_not_silently_without_TLS()
    {
        using var points = new PointFixture();
        await using var plain = await EtcdCluster.StartAsync(
            new() { Members = 1, Authentication = true },
            Cancellation
        );
        await using var first = new RestoreFixture(EtcdVersion.V35, size: 1);
        var files = Secure(first, plain.PasswordFile!);
        var original = await CaptureAsync(points, CaptureScenario.ConnectionTo(plain));
        await plain.KillMemberAsync(0, Cancellation);
        await first.RunAsync(original, Cancellation);
        var withCertificate = EtcdConnectionsOf(first) with
        {
            Tls = new(files.AuthorityFile, files.CertificateFile, files.KeyFile),
        };
        var source = await CaptureAsync(points, withCertificate);
        await first.KillAsync(0);

        await using var second = new RestoreFixture(
            EtcdVersion.V35,
            $"user: root\npasswordFile: {plain.PasswordFile}",
            size: 1
        );
        var downgrade = await second.PlanAsync(source, Cancellation);
        var authority = Secure(second, plain.PasswordFile!).AuthorityFile;
        var report = await second.RunAsync(source, Cancellation);

        Assert.False(EtcdSourceFacts.Of(source.Point.Manifest).ClientCertAuth);
        Assert.Equal([ItemState.Reached, ItemState.NotRestored], downgrade.Items.Select(item => item.State));
        Assert.Null(report.Outcome);
        var password = (await File.ReadAllTextAsync(plain.PasswordFile!, Cancellation)).Trim();
        string[] read = [$"--endpoints=https://{second.Address(1)}:2379", $"--cacert={authority}", "get", "key"];
        var environment = new Dictionary<string, string> { ["ETCDCTL_USER"] = $"root:{password}" };
        (
            await StockTools.RunAsync(
                StockTools.Etcdctl(EtcdVersion.V35),
                read,
                environment: environment,
                cancellationToken: Cancellation
            )
        ).Succeeded();
    }

    [Fact]
    public async Task A_point_records_the_command_line_and_a_restore_waits_for_its_election_timeout()
    {
        using var points = new PointFixture();
        await using var cluster = await EtcdCluster.StartAsync(new() { Members = 1, Tls = true }, Cancellation);
        var source = await CaptureAsync(points, CaptureScenario.ConnectionTo(cluster));
        await using var fixture = new RestoreFixture(
            EtcdVersion.V35,
            "extraArguments: [--election-timeout=20000]",
            size: 1
        );

        var (facts, plan) = (EtcdSourceFacts.Of(source.Point.Manifest), await fixture.PlanAsync(source, Cancellation));
        Secure(fixture, "/password");
        var refusal = await Assert.ThrowsAsync<DrException>(() => fixture.PlanAsync(source, Cancellation));

        Assert.Equal(cluster.Certificates!.ServerCertificateFile, facts.Members[0].Service!.Get("cert-file"));
        Assert.True(facts.ClientCertAuth);
        Assert.Equal(TimeSpan.FromSeconds(140), fixture.Setup.ReadyWithinFor(plan));
        Assert.Contains("etcd.clientTls", refusal.Hint, StringComparison.Ordinal);
    }

    private static EtcdConnectionOptions EtcdConnectionsOf(RestoreFixture fixture) =>
        Etcd.Recovery.EtcdConnections.Options(fixture.Inventory.RequiredEtcd, TimeSpan.FromSeconds(30));

    private static TestCertificates Secure(RestoreFixture fixture, string passwordFile)
    {
        var files = TestCertificates.Create(
            Directory.CreateDirectory(fixture.File("tls")).FullName,
            [fixture.Address(1)]
        );
        fixture.Configure(
            $"tls: {{ca: {files.AuthorityFile}, certificate: {files.ServerCertificateFile}, key: {files.ServerKeyFile}}}\n"
                + $"clientTls: {{ca: {files.AuthorityFile}}}\nuser: root\npasswordFile: {passwordFile}"
        );
        return files;
    }

    private static async Task<RestoreSource.FromPoint> CaptureAsync(
        PointFixture points,
        EtcdConnectionOptions connection
    ) =>
        new(
            await points.PointAsync(new EtcdSource(connection, new(), null, points.Silent, TimeProvider.System)),
            new PointReader(points.Store, points.Layout, [points.Identity])
        );
}
