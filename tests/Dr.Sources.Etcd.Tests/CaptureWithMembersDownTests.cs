using Dr.Errors;
using Dr.Findings;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Five members of which some do not answer.</summary>
public sealed class CaptureWithMembersDownTests
{
    [Fact]
    public async Task With_one_or_two_members_down_the_capture_succeeds_and_reports_them()
    {
        await using var cluster = await StartedAsync(new EtcdClusterOptions());
        string[] down = [];
        foreach (var index in (int[])[3, 4])
        {
            await cluster.KillMemberAsync(index);
            down = [.. down, cluster.Members[index].Name];
            var revision = await cluster.Gateway.RevisionAsync();

            var captured = await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync();

            Assert.All(
                captured.Degrading,
                f => Assert.Equal(("etcd.member-down", Severity.Warning), (f.Code, f.Severity))
            );
            Assert.Equal(down, captured.Degrading.Select(f => f.Subject));
            Assert.True((bool)captured.Report.Facts["quorum"]!);
            Assert.Equal($"{5 - down.Length} of 5", (string)captured.Report.Facts["hashAgreement"]!);
            await AssertRestorableAsync(captured, revision);
        }
    }

    [Fact, Slow]
    public async Task Without_quorum_a_snapshot_is_still_taken_and_marked()
    {
        await using var cluster = await StartedAsync(new EtcdClusterOptions { Tls = true });
        var revision = await cluster.Gateway.RevisionAsync();
        await LoseQuorumAsync(cluster);

        var captured = await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync();

        var finding = Assert.Single(captured.Degrading, f => f.Severity == Severity.Critical);
        Assert.Equal("etcd.no-quorum", finding.Code);
        Assert.Equal(3, captured.Degrading.Count(f => f.Code == "etcd.member-down"));
        Assert.False((bool)captured.Report.Facts["quorum"]!);
        Assert.Equal("2 of 5", (string)captured.Report.Facts["hashAgreement"]!);
        await AssertRestorableAsync(captured, revision);
    }

    /// <summary>etcd raises this alarm when its members differ and there is no majority.</summary>
    [Fact, Slow]
    public async Task An_alarm_that_names_no_member_is_reported_without_quorum_and_excludes_no_member()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 3 });
        await cluster.RaiseCorruptAlarmAsync();
        await cluster.KillMemberAsync(1);
        await cluster.KillMemberAsync(2);

        var captured = await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync();

        var alarm = Assert.Single(captured.Degrading, f => f.Code == "etcd.alarm");
        Assert.Equal((Severity.Critical, "etcd"), (alarm.Severity, alarm.Subject));
        Assert.Equal("CORRUPT", (string)captured.Report.Facts["alarms"]![0]!["alarm"]!);
        Assert.Equal("etcd1", captured.Member);
    }

    [Fact, Slow]
    public async Task Without_quorum_password_login_fails_and_the_hint_suggests_a_client_certificate()
    {
        await using var cluster = await StartedAsync(new EtcdClusterOptions { Authentication = true });
        await LoseQuorumAsync(cluster);

        var e = await Assert.ThrowsAnyAsync<DrException>(() =>
            new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync()
        );

        Assert.Contains("signing in", e.Message, StringComparison.Ordinal);
        Assert.Contains("client certificate", e.Hint, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_frozen_member_that_no_endpoint_names_is_found_and_reported_down()
    {
        await using var cluster = await StartedAsync(new EtcdClusterOptions());
        await cluster.PauseMemberAsync(4);
        var connection = CaptureScenario.ConnectionTo(cluster);
        connection = connection with { Endpoints = [connection.Endpoints[0]] };

        var captured = await new CaptureScenario(connection).CaptureAsync();

        var finding = Assert.Single(captured.Degrading);
        Assert.Equal(("etcd.member-down", "etcd5"), (finding.Code, finding.Subject));
        Assert.Equal("4 of 5", (string)captured.Report.Facts["hashAgreement"]!);
    }

    [Fact]
    public async Task If_no_member_responds_the_error_names_every_endpoint()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.KillMemberAsync(0);

        var e = await Assert.ThrowsAsync<SourceUnavailableException>(() =>
            new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync()
        );

        Assert.Contains(cluster.Endpoints[0], e.Message, StringComparison.Ordinal);
    }

    private static async Task<EtcdCluster> StartedAsync(EtcdClusterOptions options)
    {
        var cluster = await EtcdCluster.StartAsync(options);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(200));
        return cluster;
    }

    private static async Task LoseQuorumAsync(EtcdCluster cluster)
    {
        foreach (var index in Enumerable.Range(2, 3))
        {
            await cluster.KillMemberAsync(index);
        }
    }

    private static async Task AssertRestorableAsync(Captured captured, long revision)
    {
        using var folder = TestFolder.Create("capture");
        var status = await StockSnapshot.StatusAsync(EtcdVersion.V35, folder, captured.Snapshot);
        Assert.Equal(revision, (long)status["revision"]!);
        (await StockSnapshot.RestoreAsync(EtcdVersion.V35, folder, captured.Snapshot)).Succeeded();
    }
}
