using Dr.Errors;
using Dr.Findings;
using Dr.Stores;

namespace Dr.Capture;

/// <summary>A source that could not be captured. The point is committed without it.</summary>
public sealed record SourceFailure(string Source, Exception Cause)
{
    /// <summary>Whether the other sources can still be captured. They cannot if the store failed.</summary>
    internal static bool IsOfSource(Exception exception) =>
        !exception.Causes().Any(cause => cause is StoreException or IntegrityException { IsStoreFault: true });

    public Finding ToFinding()
    {
        var hint = Cause is DrException known ? known.Hint : "see the output of the backup, then run it again";
        var isDamage = Cause is DrException { Code: ErrorCode.Damaged };
        var finding = new Finding(
            isDamage ? Severity.Critical : Severity.Warning,
            Codes.Point.SourceMissing,
            Source,
            $"is not in this point: {Cause.Message}",
            hint
        )
        {
            IsDamage = isDamage,
        };
        // why: further lines name objects, and the manifest is not encrypted
        return finding with { Unsealed = finding with { Message = finding.Message.Split('\n')[0] } };
    }
}
