using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;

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
        Assert.Contains(code is null ? "1 database only read" : Name, outcome.Headline, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1OnlyRead", true)]
    [InlineData("1Compared 2OnlyRead", true)]
    [InlineData("2OnlyRead 1Compared", true)]
    [InlineData("1OnlyRead 1Compared", false)]
    [InlineData("1OnlyRead 2Empty", false)]
    [InlineData("2Compared 1OnlyRead", false)]
    // a drill on a machine that cannot run the server
    [InlineData("1Compared 1OnlyRead", false)]
    public void A_database_warns_if_no_proof_of_the_newest_point_could_check_it(string proofs, bool warns) =>
        Assert.Equal(
            warns ? [Name] : [],
            Warnings([.. proofs.Split(' ').Select(Proof)]).Select(finding => finding.Subject)
        );

    [Fact]
    public void The_warning_ends_when_the_database_is_deleted() =>
        Assert.Empty(Warnings(Proof("1OnlyRead", 0), Proof("2OnlyRead", 1) with { Databases = [] }));

    [Theory]
    [InlineData(true, 6, null)]
    [InlineData(true, 7, "no time")]
    [InlineData(false, 1, "remedy")]
    public void Waiting_warns_after_a_week_and_keeps_an_earlier_cause(bool wasWaiting, int night, string? hint)
    {
        var proof = Proof("2OnlyRead", night);
        var waiting = new CheckObstacle("", "no time", proof.At) { IsWaiting = true };
        var row = Row(SourceProofState.OnlyRead, waiting.After(Obstacle with { IsWaiting = wasWaiting }));

        Assert.Equal(hint, Warnings(proof with { Databases = [row] }).SingleOrDefault()?.Hint);
    }

    [Fact]
    public void Two_hundred_unchecked_databases_give_a_few_warnings_with_each_remedy()
    {
        var common = Enumerable
            .Range(1, 199)
            .Select(number => Row(SourceProofState.OnlyRead) with { Source = $"{number}" });
        var rare = Row(SourceProofState.OnlyRead, Obstacle with { Hint = "rare" });

        var warnings = Warnings(Proof("1OnlyRead", 0) with { Databases = [.. common, rare] });

        Assert.Equal(["1", Name, "2", "3", "4", "production"], warnings.Select(finding => finding.Subject));
        Assert.Contains("200", warnings[^1].Message, StringComparison.Ordinal);
    }

    private static CheckObstacle Obstacle => new("cause", "remedy", DateTimeOffset.UnixEpoch);

    private static List<Finding> Warnings(params Proof[] proofs) =>
        [.. UncheckedDatabases.Evaluate(proofs[0].Cluster, new(proofs))];

    private static RecoveryPointId? Point(int number) => RecoveryPointId.Parse($"2026112{number}T020000Z-000001");

    private static ProofRow Row(SourceProofState state) =>
        Row(state, state == SourceProofState.OnlyRead ? Obstacle : null);

    private static ProofRow Row(SourceProofState state, CheckObstacle? obstacle) =>
        new(Name, state, false, "")
        {
            PartOf = "volumes",
            Database = new("PostgreSQL", "") { Obstacle = obstacle },
        };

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
