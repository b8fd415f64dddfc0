using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing;
using Dr.Testing.Servers;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Tests.Recovery;

[Collection(RestoreCollection.Name)]
public sealed class ResumeTests(EtcdSourceFixture source)
{
    /// <summary>In the order in which a run reaches them.</summary>
    private static readonly (string Step, RunEventKind At)[] s_stops =
    [
        (EtcdSteps.Preflight, RunEventKind.Started),
        (HostSteps.Claim, RunEventKind.Started),
        (HostSteps.Claim, RunEventKind.Ended),
        (EtcdSteps.Stage, RunEventKind.Ended),
        (EtcdSteps.Fence, RunEventKind.Ended),
        (EtcdSteps.Restore + "@etcd-2", RunEventKind.Started),
        (EtcdSteps.Restore + "@etcd-4", RunEventKind.Ended),
        (EtcdSteps.Start + "@etcd-1", RunEventKind.Started),
        (EtcdSteps.Start + "@etcd-5", RunEventKind.Ended),
        (EtcdSteps.Quorum, RunEventKind.Ended),
        (EtcdSteps.Verify, RunEventKind.Started),
        (EtcdSteps.Release, RunEventKind.Started),
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    [Fact, Slow]
    public async Task A_run_stopped_at_any_step_starts_no_member_on_partial_data_and_is_resumed_to_completion()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        foreach (var (step, at) in s_stops)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
            fixture.OnEvent = happened =>
            {
                if (happened.Step == step && happened.Kind == at)
                {
                    stop.Cancel();
                }
            };
            var error = await Assert.ThrowsAsync<DrException>(() =>
                step == EtcdSteps.Preflight
                    ? fixture.RunAsync(File35, stop.Token)
                    : fixture.ResumeAsync(fixture.LastRun, File35, stop.Token)
            );
            Assert.Equal(ErrorCode.Cancelled, error.Code);
            var running = await Task.WhenAll(Enumerable.Range(0, 5).Select(fixture.StateAsync));
            var whole = Enumerable.Range(0, 5).All(member => Directory.Exists(fixture.DataDirectory(member)));
            Assert.True(whole || running.All(state => state == ServiceState.Stopped), $"{step} {at}");
        }

        fixture.OnEvent = _ => { };
        var report = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        EtcdRestoreTests.AssertWhole(report);
        Assert.All(
            fixture.Inventory.RequiredEtcd.Members,
            member =>
                Assert.Equal(
                    [Path.GetFileName(member.DataDirectory)],
                    Directory.GetDirectories(Path.GetDirectoryName(member.DataDirectory)!).Select(Path.GetFileName)
                )
        );
    }

    [Fact]
    public async Task A_tool_that_fails_on_one_host_stops_the_run_and_a_resume_repeats_that_host_only()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        fixture.Script("etcdutl", """case "$*" in *--name=etcd-4*) echo "disk full" >&2; exit 1;; esac""");

        var error = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));
        fixture.Script("etcdutl", "");
        fixture.Events.Clear();
        var report = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        Assert.Contains("etcd/restore@etcd-4", error.Message, StringComparison.Ordinal);
        Assert.Contains("disk full", error.Message, StringComparison.Ordinal);
        Assert.Contains(
            fixture.Events,
            happened => happened is { Step: "etcd/restore@etcd-4", Kind: RunEventKind.Ended }
        );
        Assert.DoesNotContain(fixture.Events, happened => happened.Step == EtcdSteps.Stage);
        EtcdRestoreTests.AssertWhole(report);
    }

    [Fact, Slow]
    public async Task An_etcd_that_returned_before_a_resume_is_left_running_and_no_member_is_started_beside_it()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        fixture.Script("etcdutl", """case "$*" in *--name=etcd-4*) exit 1;; esac""");
        fixture.Configure($"oldEndpoints: [\"http://{fixture.Address(200)}:2379\"]");
        await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));
        fixture.Script("etcdutl", "");

        var services = new LocalHost("test", TimeProvider.System).Services;
        await services.StartAsync(fixture.Service(3) with { Arguments = ["/bin/sleep", "1000"] }, Cancellation);
        var stranger = await Assert.ThrowsAsync<DrException>(() =>
            fixture.ResumeAsync(fixture.LastRun, File35, Cancellation)
        );
        var left = await fixture.StateAsync(3);
        await fixture.StopAsync(3);

        using var old = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Parse(fixture.Address(200)), 2379);
        old.Start();
        var awake = await Assert.ThrowsAsync<DrException>(() =>
            fixture.ResumeAsync(fixture.LastRun, File35, Cancellation)
        );
        var running = await Task.WhenAll(Enumerable.Range(0, 5).Select(fixture.StateAsync));
        old.Stop();
        var report = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        Assert.Contains("etcd is running on etcd-4", stranger.Message, StringComparison.Ordinal);
        Assert.Equal(ServiceState.Running, left);
        Assert.Contains("an old member still answers", awake.Message, StringComparison.Ordinal);
        Assert.All(running, state => Assert.Equal(ServiceState.Stopped, state));
        EtcdRestoreTests.AssertWhole(report);
    }

    [Fact, Slow]
    public async Task An_old_site_that_returns_after_members_were_started_is_reported_and_the_members_keep_running()
    {
        await using var old = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        await old.StopMemberAsync(0, Cancellation);
        await using var fixture = new RestoreFixture(EtcdVersion.V35, $"oldEndpoints: [{old.Endpoints[0]}]");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        fixture.OnEvent = happened =>
        {
            if (happened is { Step: EtcdSteps.Quorum, Kind: RunEventKind.Started })
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, stop.Token));
        fixture.OnEvent = _ => { };

        await old.StartMemberAsync(0, cancellationToken: Cancellation);
        var awake = await Assert.ThrowsAsync<DrException>(() =>
            fixture.ResumeAsync(fixture.LastRun, File35, Cancellation)
        );
        var running = await Task.WhenAll(Enumerable.Range(0, 5).Select(fixture.StateAsync));
        await old.StopMemberAsync(0, Cancellation);
        var report = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        Assert.Contains("an old member still answers", awake.Message, StringComparison.Ordinal);
        Assert.All(running, state => Assert.Equal(ServiceState.Running, state));
        EtcdRestoreTests.AssertWhole(report);
    }

    [Fact, Slow]
    public async Task A_resume_restarts_members_that_died_after_the_run_and_they_stay_verified_despite_use()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var first = await fixture.RunAsync(File35, Cancellation);
        await UseAsync(fixture);
        await fixture.KillAsync(0, 1, 2, 3, 4);

        var again = await fixture.ResumeAsync(first.Run, File35, Cancellation);

        EtcdRestoreTests.AssertWhole(again);
        Assert.Equal(first.Etcd!.Keys, again.Etcd!.Keys);

        // another run may have created a different cluster there, which is not verified
        var journal = Path.Combine(fixture.Setup.RunsFolder, $"{first.Run}", "journal.jsonl");
        var text = await File.ReadAllTextAsync(journal, Cancellation);
        var ofAnother = text.Replace("\"clusterId\":\"", "\"clusterId\":\"not-", StringComparison.Ordinal);
        await File.WriteAllTextAsync(journal, ofAnother, Cancellation);
        var unproven = await fixture.ResumeAsync(first.Run, File35, Cancellation);
        Assert.Contains(unproven.Findings, finding => finding.Code == "etcd.used-since");
    }

    [Fact, Slow]
    public async Task A_resume_after_the_data_was_deleted_starts_no_empty_cluster_and_remembers_the_revisions()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        await StopUnprovenAsync(fixture);
        await fixture.LoseAsync(0, 1, 2, 3, 4);

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            fixture.ResumeAsync(fixture.LastRun, File35, Cancellation)
        );
        var served = fixture.Restore.Find(fixture.LastRun).RequiredEtcd;
        var seen = await new SeenRevision(fixture.Setup).FindAsync(fixture.Inventory, served.Source, Cancellation);

        Assert.Contains("is gone", refused.Message, StringComparison.Ordinal);
        Assert.Contains("dr-restore replace etcd-", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("claim.json", refused.Hint, StringComparison.Ordinal);
        Assert.Equal(served.Source.Revision + served.BumpRevision + BumpRule.WhenUnknown, seen);
        var running = await Task.WhenAll(Enumerable.Range(0, 5).Select(fixture.StateAsync));
        Assert.All(running, state => Assert.Equal(ServiceState.Stopped, state));
    }

    [Fact, Slow]
    public async Task A_cluster_that_was_used_before_verification_is_not_reported_as_damaged()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        await StopUnprovenAsync(fixture);
        await UseAsync(fixture);

        var again = await fixture.ResumeAsync(fixture.LastRun, File35, Cancellation);

        // why findings about disk speed are ignored: other tests keep the disk busy
        var finding = Assert.Single(
            again.Findings,
            finding => finding is { Severity: > Severity.Notice, Code: not ("host.disk-slow" or "host.disk-narrow") }
        );
        Assert.Equal((Severity.Warning, "etcd.used-since"), (finding.Severity, finding.Code));
        Assert.False(again.Damaged);
        Assert.Null(again.Etcd!.Hash);
    }

    [Fact]
    public async Task A_resume_with_another_file_is_refused()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var report = await fixture.RunAsync(File35, Cancellation);
        await EtcdSourceFixture.CaptureAsync(EtcdVersion.V35, fixture.File("other.db"));

        var error = await Assert.ThrowsAsync<DrException>(() =>
            fixture.ResumeAsync(report.Run, new RestoreSource.FromFile(fixture.File("other.db")), Cancellation)
        );

        Assert.Equal(ErrorCode.Usage, error.Code);
    }

    /// <summary>A run that ends when its members serve, before they are verified.</summary>
    private async Task StopUnprovenAsync(RestoreFixture fixture)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        fixture.OnEvent = happened =>
        {
            if (happened is { Step: EtcdSteps.Verify, Kind: RunEventKind.Started })
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, stop.Token));
        fixture.OnEvent = _ => { };
    }

    /// <summary>Writes and compacts, as API servers do.</summary>
    private static async Task UseAsync(RestoreFixture fixture)
    {
        using var member = fixture.Connect(0);
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("/registry/new"),
            Value = ByteString.CopyFromUtf8("1"),
        };
        var revision = (await member.PutAsync(put, Cancellation)).Header.Revision;
        await member.CompactAsync(revision, Cancellation);
    }
}
