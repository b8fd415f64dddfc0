using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>What a snapshot brings into the restored cluster besides its keys.</summary>
[Collection(RestoreCollection.Name)]
public sealed class SnapshotStateTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task An_alarm_in_the_snapshot_survives_and_is_reported_with_a_hint()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var file = await CaptureAsync(
            fixture,
            new EtcdClusterOptions { Members = 1 },
            cluster => cluster.RaiseNoSpaceAlarmAsync(0, Cancellation)
        );

        var report = await fixture.RunAsync(new RestoreSource.FromFile(file), Cancellation);

        Assert.True(report.Degraded);
        Assert.Equal(5, report.Etcd!.Healthy);
        var alarm = Assert.Single(report.Findings, finding => finding.Code == "etcd.alarm-survived");
        Assert.Contains("etcdctl alarm disarm", alarm.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_with_authentication_is_verified_as_the_user_and_refused_without_one()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var file = await CaptureAsync(
            fixture,
            new EtcdClusterOptions { Members = 1, Authentication = true },
            cluster =>
            {
                File.Copy(cluster.PasswordFile!, fixture.File("password"));
                return Task.CompletedTask;
            }
        );

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            fixture.RunAsync(new RestoreSource.FromFile(file), Cancellation)
        );
        fixture.Configure($"user: {EtcdCluster.RootUser}\npasswordFile: password");
        var report = await fixture.RunAsync(new RestoreSource.FromFile(file), Cancellation);

        Assert.Contains("etcd.user", refused.Hint, StringComparison.Ordinal);
        EtcdRestoreTests.AssertWhole(report);
    }

    [Fact, Slow]
    public async Task A_wrong_password_ends_the_run_at_once_and_the_right_one_resumes_it()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var right = "";
        var file = await CaptureAsync(
            fixture,
            new EtcdClusterOptions { Members = 1, Authentication = true },
            async cluster => right = await File.ReadAllTextAsync(cluster.PasswordFile!, Cancellation)
        );
        await using (var password = LocalFiles.Create(fixture.File("password")))
        {
            password.Write("another"u8);
        }

        fixture.Configure($"user: {EtcdCluster.RootUser}\npasswordFile: password");
        fixture.Configure(setup => setup with { ReadyWithin = TimeSpan.FromHours(1) });
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        timeout.CancelAfter(TimeSpan.FromMinutes(3));

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            fixture.RunAsync(new RestoreSource.FromFile(file), timeout.Token)
        );
        await File.WriteAllTextAsync(fixture.File("password"), right, Cancellation);
        var report = await fixture.ResumeAsync(fixture.LastRun, new RestoreSource.FromFile(file), Cancellation);

        Assert.Contains("password", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"dr-restore resume {fixture.LastRun}", refused.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain(right, refused.ToString(), StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Failed, refused.Code);
        EtcdRestoreTests.AssertWhole(report);
    }

    [Fact]
    public async Task A_member_with_different_data_at_the_same_revision_is_detected_by_its_hash()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var one = new EtcdClusterOptions { Members = 1 };
        var file = await CaptureAsync(
            fixture,
            one,
            cluster => cluster.Gateway.PutAsync("/registry/a", "b", Cancellation)
        );
        var other = await CaptureAsync(
            fixture,
            one,
            cluster => cluster.Gateway.PutAsync("/registry/a", "c", Cancellation),
            "other.db"
        );
        fixture.Script(
            "etcdutl",
            $$"""case "$*" in *--name=etcd-3*) shift 3; set -- snapshot restore {{other}} "$@";; esac"""
        );

        var report = await fixture.RunAsync(new RestoreSource.FromFile(file), Cancellation);

        Assert.Equal(ErrorCode.Damaged, report.Outcome);
        Assert.Null(report.Etcd!.Hash);
        var finding = Assert.Single(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal(("etcd.hash-mismatch", "etcd-3"), (finding.Code, finding.Subject));
    }

    private static async Task<string> CaptureAsync(
        RestoreFixture fixture,
        EtcdClusterOptions options,
        Func<EtcdCluster, Task> prepare,
        string name = "captured.db"
    )
    {
        var file = fixture.File(name);
        await using var cluster = await EtcdCluster.StartAsync(options, Cancellation);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(20), cancellationToken: Cancellation);
        await prepare(cluster);
        (await cluster.ExecAsync(["snapshot", "save", file], Cancellation)).Succeeded();
        return file;
    }
}
