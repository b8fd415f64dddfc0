using Dr.Runs;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>A healthy cluster, with each security mode and in both versions.</summary>
public sealed class CaptureTests
{
    public enum Security
    {
        Plain,
        Tls,
        Password,
    }

    [Theory]
    [InlineData("3.4", Traits = [Tier.Name, Tier.Slow])]
    [InlineData("3.5")]
    public async Task A_cluster_that_was_compacted_to_its_newest_revision_is_captured(string number)
    {
        await using var cluster = await StartAsync(number == "3.4" ? EtcdVersion.V34 : EtcdVersion.V35, Security.Plain);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(20));
        (await cluster.ExecAsync(["compact", "--physical", $"{await cluster.Gateway.RevisionAsync()}"])).Succeeded();

        var captured = await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync();

        Assert.Equal("5 of 5", (string)captured.Report.Facts["hashAgreement"]!);
    }

    [Theory]
    [InlineData("3.4", Security.Plain, Traits = [Tier.Name, Tier.Slow])]
    [InlineData("3.4", Security.Tls, Traits = [Tier.Name, Tier.Slow])]
    [InlineData("3.4", Security.Password, Traits = [Tier.Name, Tier.Slow])]
    [InlineData("3.5", Security.Plain)]
    [InlineData("3.5", Security.Tls)]
    [InlineData("3.5", Security.Password)]
    public async Task The_snapshot_of_a_healthy_cluster_is_intact_and_stock_tools_restore_it(
        string number,
        Security security
    )
    {
        var version = number == "3.4" ? EtcdVersion.V34 : EtcdVersion.V35;
        await using var cluster = await StartAsync(version, security);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(500));
        var revision = await cluster.Gateway.RevisionAsync();
        var scenario = new CaptureScenario(CaptureScenario.ConnectionTo(cluster));

        var captured = await scenario.CaptureAsync();

        Assert.Empty(captured.Degrading);
        using var folder = TestFolder.Create("capture");
        var status = await StockSnapshot.StatusAsync(version, folder, captured.Snapshot);
        Assert.Equal(revision, (long)status["revision"]!);
        (await StockSnapshot.RestoreAsync(version, folder, captured.Snapshot)).Succeeded();
        var facts = captured.Report.Facts;
        Assert.Equal(revision, (long)facts["revision"]!);
        Assert.Equal("5 of 5", (string)facts["hashAgreement"]!);
        Assert.True((bool)facts["quorum"]!);
        Assert.Equal(captured.Snapshot.Length, (long)facts["snapshotSize"]!);
        Assert.Equal(2L << 30, (long)facts["quotaBytes"]!);
        Assert.Equal(version.Number, (string)facts["serverVersion"]!);
        Assert.Equal(security == Security.Password, (bool)facts["authEnabled"]!);
        Assert.Equal(5, facts["members"]!.AsArray().Count);
        Assert.NotEqual((string)facts["leaderId"]!, (string)facts["memberId"]!);
        Assert.Contains(scenario.Events, e => e is { Step: "etcd/snapshot.db", Kind: RunEventKind.Ended });
    }

    private static Task<EtcdCluster> StartAsync(EtcdVersion version, Security security) =>
        EtcdCluster.StartAsync(
            new EtcdClusterOptions
            {
                Version = version,
                Tls = security == Security.Tls,
                Authentication = security == Security.Password,
            }
        );
}
