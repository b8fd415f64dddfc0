using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Core.Tests.Proofs;

public sealed class DatabaseHistoryTests
{
    private const string Name = "shop/data:/pg";

    // Each word is a proof: the number of its point, and the state of the database.
    [Theory]
    [InlineData("1Compared 2Compared", 2, null)]
    [InlineData("1Compared 2Failed", 1, 2)]
    [InlineData("1Compared 2Failed 3OnlyRead 4Abnormal", 1, 2)]
    [InlineData("1Compared 2Failed 3Compared", 3, null)]
    [InlineData("1Compared 2Empty", 1, null)]
    // an older point is proven later
    [InlineData("2Failed 1Compared", 1, 2)]
    [InlineData("2Compared 1Failed", 2, null)]
    // the same point is proven again
    [InlineData("1Compared 2Compared 2Failed", 1, 2)]
    [InlineData("1Failed 1Compared", 1, null)]
    public void A_failure_is_reported_until_a_later_check_has_a_result(string proofs, int passed, int? failed)
    {
        var history = new DatabaseHistory(proofs.Split(' ').Select(Proof));

        var status = Assert.Single(history.Current);
        Assert.Equal(
            (Point(passed), failed is null ? null : Point(failed.Value)),
            (status.LastPassed?.Point, status.Failure?.Point)
        );
        Assert.Equal(failed is null ? [] : [$"{failed}Failed"], history.Damage.Select(finding => finding.Message));
    }

    [Theory]
    [InlineData(SourceProofState.Failed, ErrorCode.Degraded)]
    [InlineData(SourceProofState.Abnormal, ErrorCode.Degraded)]
    [InlineData(SourceProofState.OnlyRead, null)]
    public void A_database_never_keeps_the_rest_from_being_proven(SourceProofState state, ErrorCode? code)
    {
        var outcome = ProofOutcome.Of([new("etcd", SourceProofState.Compared, true, ""), Row(state)], isDamaged: false);

        Assert.Equal((true, code), (outcome.Passed, outcome.Code));
        Assert.Contains(Name, outcome.Headline, StringComparison.Ordinal);
    }

    private static RecoveryPointId? Point(int number) => RecoveryPointId.Parse($"2026112{number}T020000Z-000001");

    private static ProofRow Row(SourceProofState state) =>
        new(Name, state, false, "") { PartOf = "volumes", Database = new("PostgreSQL", "") };

    private static Proof Proof(string word, int night) =>
        new()
        {
            Id = Point(word[0] - '0')!.Value,
            Cluster = ClusterName.Parse("production"),
            ManifestDigest = Digest.Of([]),
            Level = ProofLevel.Proven,
            Passed = true,
            At = DateTimeOffset.UnixEpoch.AddDays(night),
            By = new CreatedBy("dr-test", "0", "test"),
            Findings = [new Finding(Severity.Critical, "proof.database-damaged", Name, word)],
            Databases = [Row(Enum.Parse<SourceProofState>(word[1..]))],
        };
}
