using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Core.Tests.Proofs;

public sealed class PointStatesTests
{
    [Theory]
    [InlineData("", PointState.Stored)]
    [InlineData("stored+", PointState.Stored)]
    [InlineData("stored+ opened+", PointState.Verified)]
    [InlineData("stored+ opened+ proven+", PointState.Proven)]
    [InlineData("stored+ proven+", PointState.Proven)]
    [InlineData("stored+ opened-", PointState.Suspect)]
    // a restore reads only what it restores
    [InlineData("stored+ opened- proven+", PointState.Suspect)]
    // a successful open does not clear a failed restore
    [InlineData("stored+ opened+ proven- opened+", PointState.Suspect)]
    // the same check was repeated, and passed
    [InlineData("stored+ opened- opened+", PointState.Verified)]
    [InlineData("stored+ opened+ proven- proven+", PointState.Proven)]
    [InlineData("stored- opened+", PointState.Verified)]
    public void A_failure_counts_until_the_same_check_is_repeated(string history, PointState state) =>
        Assert.Equal(state, PointStates.Of(history.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Proof)));

    private static Proof Proof(string word, int night) =>
        new()
        {
            Id = RecoveryPointId.Parse("20261122T020000Z-000001"),
            Cluster = ClusterName.Parse("production"),
            ManifestDigest = Digest.Of([]),
            Level = Enum.Parse<ProofLevel>(word[..^1], ignoreCase: true),
            Passed = word[^1] == '+',
            At = DateTimeOffset.UnixEpoch.AddDays(night),
            By = new CreatedBy("dr-test", "0", "test"),
            Findings = [],
        };
}
