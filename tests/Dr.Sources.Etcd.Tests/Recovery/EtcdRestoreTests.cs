using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Tests.Recovery;

[Collection(RestoreCollection.Name)]
public sealed class EtcdRestoreTests(EtcdSourceFixture source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    [Fact]
    public async Task Five_members_are_restored_at_once_from_a_file_of_stock_etcdctl()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);

        var report = await fixture.RunAsync(File35, Cancellation);

        AssertWhole(report);
        Assert.Equal(EtcdSourceFixture.Keys, report.Etcd!.Keys);
        Assert.Empty(report.MustBeRestarted);
        Assert.True(report.Etcd!.RevisionAfter >= report.Etcd!.RevisionBefore + BumpRule.WhenUnknown);
        Assert.False(File.Exists(HostSteps.ClaimFile(fixture.Inventory.Hosts[0])));
        Assert.True(File.Exists(source.File35));
    }

    [Theory, Slow]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    public async Task The_inventory_decides_how_many_members_there_are(int size)
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35, size: size);

        var report = await fixture.RunAsync(File35, Cancellation);

        Assert.Equal((size, size), (report.Etcd!.Members, report.Etcd!.Healthy));
        Assert.Equal(EtcdSourceFixture.Keys, report.Etcd!.Keys);
    }

    [Fact]
    public async Task A_sealed_point_of_a_destroyed_cluster_restores_five_members_with_the_recorded_data()
    {
        using var points = new PointFixture();
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions(), Cancellation);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(300), cancellationToken: Cancellation);
        var revision = await cluster.Gateway.RevisionAsync(Cancellation);
        var point = await points.PointAsync(
            new EtcdSource(CaptureScenario.ConnectionTo(cluster), new(), null, points.Silent, TimeProvider.System)
        );
        await cluster.DestroyAsync(Cancellation);

        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var restore = new RestoreSource.FromPoint(
            point,
            new PointReader(points.Store, points.Layout, [points.Identity])
        );

        var report = await fixture.RunAsync(restore, Cancellation);

        AssertWhole(report);
        Assert.Equal(300, report.Etcd!.Keys);
        Assert.True(report.Etcd!.RevisionAfter >= revision + BumpRule.Least);
        Assert.DoesNotContain(report.Findings, finding => finding.Code == "etcd.old-members-unknown");
        Assert.Empty(Directory.GetFiles(Path.Combine(fixture.Setup.RunsFolder, report.Run.ToString()), "snapshot*"));
    }

    [Fact]
    public async Task A_client_that_cached_the_old_revision_is_forced_to_relist_and_then_misses_nothing()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        await fixture.RunAsync(File35, Cancellation);
        using var client = fixture.Connect(2);

        var refused = await FirstAsync(client, source.Revision35 + 1);
        var all = new RangeRequest
        {
            Key = ByteString.CopyFrom(0),
            RangeEnd = ByteString.CopyFrom(0),
            CountOnly = true,
        };
        var relisted = await client.RangeAsync(all, Cancellation);
        var put = await client.PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8("/registry/new") },
            Cancellation
        );
        var seen = await FirstAsync(client, relisted.Header.Revision + 1, answer => answer.Events.Count > 0);

        Assert.True(refused is { Canceled: true });
        Assert.True(refused.CompactRevision > source.Revision35);
        Assert.Equal(EtcdSourceFixture.Keys, relisted.Count);
        Assert.Equal(put.Header.Revision, seen.Events.Single().Kv.ModRevision);
    }

    [Fact, Slow]
    public async Task Without_the_flags_of_newer_tools_the_report_lists_what_must_be_restarted()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V34);

        await EtcdSourceFixture.CaptureAsync(EtcdVersion.V34, fixture.File("3.4.db"));
        var report = await fixture.RunAsync(new RestoreSource.FromFile(fixture.File("3.4.db")), Cancellation);

        AssertWhole(report);
        Assert.Contains(
            report.MustBeRestarted,
            component => component.StartsWith("kube-apiserver", StringComparison.Ordinal)
        );
        Assert.Contains(report.MustBeRestarted, component => component.StartsWith("kubelet", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Members_with_TLS_are_started_and_verified_with_the_inventorys_certificates()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var files = TestCertificates.Create(
            Directory.CreateDirectory(fixture.File("tls")).FullName,
            Enumerable.Range(1, 5).Select(fixture.Address)
        );
        fixture.Configure(
            $"tls: {{ca: {files.AuthorityFile}, certificate: {files.ServerCertificateFile}, key: {files.ServerKeyFile}}}\n"
                + $"clientTls: {{ca: {files.AuthorityFile}, certificate: {files.CertificateFile}, key: {files.KeyFile}}}"
        );

        AssertWhole(await fixture.RunAsync(File35, Cancellation));
        Assert.All(fixture.Inventory.RequiredEtcd.Members, member => Assert.Equal("https", member.ClientUrl.Scheme));
    }

    [Fact, Slow]
    public async Task A_member_that_cannot_start_leaves_a_degraded_cluster_that_a_resume_repairs()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        fixture.Script("etcd", """case "$*" in *--name=etcd-3*) echo "no such luck" >&2; exit 1;; esac""");

        var degraded = await fixture.RunAsync(File35, Cancellation);
        fixture.Script("etcd", "");
        var whole = await fixture.ResumeAsync(degraded.Run, File35, Cancellation);

        Assert.Equal(ErrorCode.Degraded, degraded.Outcome);
        Assert.Equal((4, 5), (degraded.Etcd!.Healthy, degraded.Etcd!.Members));
        // why: the preflight may also find this machine's own disk slow
        var finding = Assert.Single(degraded.Findings, finding => finding.Code == "etcd.member-unhealthy");
        Assert.Equal((true, "etcd-3"), (finding.IsDegrading, finding.Subject));
        Assert.Contains("no such luck", finding.Message, StringComparison.Ordinal);
        AssertWhole(whole);
    }

    [Fact, Slow]
    public async Task Two_members_of_five_are_not_a_quorum_and_a_resume_finishes_after_the_cause_is_fixed()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        fixture.Script("etcd", """case "$*" in *--name=etcd-[345]*) exit 1;; esac""");
        fixture.Configure(setup => setup with { ReadyWithin = TimeSpan.FromSeconds(1) });

        var error = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));
        fixture.Script("etcd", "");
        fixture.Configure(setup => setup with { ReadyWithin = TimeSpan.FromSeconds(60) });
        var whole = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        Assert.Contains("etcd/quorum", error.Message, StringComparison.Ordinal);
        Assert.Contains($"dr-restore resume {fixture.LastRun}", error.Hint, StringComparison.Ordinal);
        AssertWhole(whole);
    }

    [Fact, Slow]
    public async Task A_cluster_that_dies_before_verification_is_reported_and_a_resume_verifies_it()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35, size: 1);
        fixture.OnEvent = happened =>
        {
            if (happened is { Step: EtcdSteps.Verify, Kind: RunEventKind.Started })
            {
                fixture.OnEvent = _ => { };
                fixture.KillAsync(0).GetAwaiter().GetResult();
            }
        };

        var dead = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));
        var report = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        Assert.Contains("only 0 of 1 members are healthy", dead.Message, StringComparison.Ordinal);
        Assert.Contains($"dr-restore resume {fixture.LastRun}", dead.Hint, StringComparison.Ordinal);
        Assert.Equal((1, 1), (report.Etcd!.Healthy, report.Etcd!.Members));
        Assert.NotNull(report.Etcd!.Hash);
    }

    internal static void AssertWhole(RestoreReport report)
    {
        Assert.DoesNotContain(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.False(report.Degraded);
        Assert.Equal((5, 5), (report.Etcd!.Healthy, report.Etcd!.Members));
        Assert.NotNull(report.Etcd!.Leader);
        Assert.NotNull(report.Etcd!.Hash);
    }

    private static async Task<WatchResponse> FirstAsync(
        Dr.Sources.Etcd.Client.EtcdMember client,
        long revision,
        Func<WatchResponse, bool>? wanted = null
    )
    {
        var everything = ByteString.CopyFromUtf8("/registry/new");
        await foreach (
            var answer in client.WatchAsync(new() { Key = everything, StartRevision = revision }, Cancellation)
        )
        {
            if (wanted?.Invoke(answer) ?? answer.Canceled)
            {
                return answer;
            }
        }

        throw new InvalidOperationException("the watch ended without an answer");
    }
}
