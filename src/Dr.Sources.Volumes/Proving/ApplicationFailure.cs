using Dr.Errors;
using Dr.Findings;
using Dr.Stores;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Turns an error in the proof of one application into its finding, so that it costs no other its proof. Pure.</summary>
internal static class ApplicationFailure
{
    /// <summary>An error of the store or of the keys would be the same for all.</summary>
    public static bool IsOwn(DrException exception) =>
        exception is not (StoreException or KeyException) && exception.Code != ErrorCode.Cancelled;

    public static Finding Of(string application, DrException exception)
    {
        var isDamage = exception.Code == ErrorCode.Damaged;
        var finding = new Finding(
            isDamage ? Severity.Critical : Severity.Warning,
            isDamage ? Codes.Volumes.Damaged : Codes.Proof.NotCovered,
            $"{ClaimName.AllOf(application)}",
            $"the files of {application} could not be checked",
            exception.Hint
        )
        {
            IsDamage = isDamage,
        };
        // restic's errors may name files, and a proof is not encrypted.
        return finding with { Message = $"{finding.Message}: {exception.Message}", Unsealed = finding };
    }
}
