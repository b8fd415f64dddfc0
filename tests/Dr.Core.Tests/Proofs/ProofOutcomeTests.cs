using Dr.Errors;
using Dr.Proofs;

namespace Dr.Core.Tests.Proofs;

public sealed class ProofOutcomeTests
{
    [Theory]
    [InlineData(SourceProofState.Compared, SourceProofState.Empty, true)]
    [InlineData(SourceProofState.Compared, SourceProofState.NotTried, true)]
    [InlineData(SourceProofState.Compared, SourceProofState.Abnormal, null)]
    [InlineData(SourceProofState.Compared, SourceProofState.Failed, null)]
    [InlineData(SourceProofState.OnlyRead, SourceProofState.Empty, null)]
    [InlineData(SourceProofState.OnlyRead, SourceProofState.Compared, null)]
    public void A_proof_needs_restored_data_and_no_failed_or_abnormal_source(
        SourceProofState data,
        SourceProofState other,
        bool? passed
    )
    {
        var outcome = ProofOutcome.Of([new("data", data, true, ""), new("other", other, false, "")], isDamaged: false);

        Assert.Equal((passed, passed is true), (outcome.Passed, outcome.Code is null));
    }

    [Fact]
    public void Damaged_changes_set_the_exit_code_and_leave_the_point_proven()
    {
        var outcome = ProofOutcome.Of([new("etcd", SourceProofState.Compared, true, "")], false, ErrorCode.Damaged);

        Assert.Equal((true, ErrorCode.Damaged), (outcome.Passed, outcome.Code));
    }
}
