using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>Members whose hashes never become comparable.</summary>
public sealed class HashComparisonTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Two single-member clusters imitate two survivors of five: only revisions and hashes are queried.</summary>
    [Fact]
    public async Task Without_quorum_the_most_advanced_survivor_is_used_if_a_compaction_prevents_comparison()
    {
        var alone = new EtcdClusterOptions { Members = 1 };
        await using var behind = await EtcdCluster.StartAsync(alone, Cancellation);
        await using var ahead = await EtcdCluster.StartAsync(alone, Cancellation);
        await ahead.Gateway.LoadAsync(KubernetesKeys.Generate(10), cancellationToken: Cancellation);
        var revision = await ahead.Gateway.RevisionAsync(Cancellation);
        (await ahead.ExecAsync(["compact", $"{revision}"], Cancellation)).Succeeded();
        var survey = Surveys
            .Healthy.With(1, member => Survivor(member, behind, 90))
            .With(2, member => Survivor(member, ahead, 100));
        survey = Enumerable.Range(3, 3).Aggregate(survey, (left, number) => left.With(number, Surveys.Down));
        using var connections = new MemberConnections(
            new EtcdConnectionOptions { Endpoints = [] },
            TimeProvider.System
        );
        var comparison = new HashComparison(
            connections,
            new EtcdCaptureOptions { HashAttempts = 1 },
            TimeProvider.System
        );

        var (verdict, findings) = await comparison.RunAsync(survey, Cancellation);

        Assert.Equal((2ul, revision), (verdict.Agreed.MemberId, verdict.Agreed.Revision));
        var finding = Assert.Single(findings);
        Assert.Equal(("etcd.hash-missing", "etcd1"), (finding.Code, finding.Subject));
        Assert.Equal("etcd2", Assert.Single(MemberChoice.Of(survey, verdict, new EtcdCaptureOptions())).Label);
    }

    [Fact]
    public async Task The_only_up_to_date_member_is_captured_and_the_missing_comparison_is_reported()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        var survey = Surveys.Healthy.With(1, member => Survivor(member, cluster, 100_000).Following(1));
        survey = Enumerable
            .Range(2, 4)
            .Aggregate(survey, (left, number) => left.With(number, member => member.Applied(1)));
        var options = new EtcdCaptureOptions();
        using var connections = new MemberConnections(
            new EtcdConnectionOptions { Endpoints = [] },
            TimeProvider.System
        );

        var (verdict, findings) = await new HashComparison(connections, options, TimeProvider.System).RunAsync(
            survey,
            Cancellation
        );

        Assert.Equal("etcd1", Assert.Single(MemberChoice.Of(survey, verdict, options)).Label);
        Assert.Equal("etcd.hash-missing", Assert.Single(findings).Code);
    }

    private static SurveyedMember Survivor(SurveyedMember member, EtcdCluster cluster, ulong applied) =>
        member with
        {
            Status = member.Status! with
            {
                Endpoint = new Uri(cluster.Endpoints[0]),
                LeaderId = 0,
                AppliedIndex = applied,
                Revision = 1,
            },
        };
}
