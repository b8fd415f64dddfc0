using Dr.Errors;
using Dr.Findings;

namespace Dr.Service.Work;

/// <summary>The result of a job, or the reason for its failure.</summary>
/// <param name="Code">Null on success; otherwise the error code that the same command would exit with.</param>
/// <param name="Text">One sentence.</param>
/// <param name="Hint">The next step; empty if there is none.</param>
internal sealed record JobResult(ErrorCode? Code, string Text, string Hint = "")
{
    /// <summary>The point that the job worked on, if any.</summary>
    public RecoveryPointId? Point { get; init; }

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>A result whose next step is that of the worst finding.</summary>
    public static JobResult Of(ErrorCode? code, string text, IReadOnlyList<Finding> findings) =>
        new(code, text, findings.MaxBy(finding => finding.Severity)?.Hint ?? "") { Findings = findings };

    /// <summary>The same for a check of a point. If it has found damage only in single applications, those have alerts, and the job is done.</summary>
    public static JobResult OfCheck(ErrorCode? code, string text, IReadOnlyList<Finding> findings)
    {
        var damage = findings.Where(finding => finding.IsDamage).ToList();
        var isOfApplications = damage.Count > 0 && damage.TrueForAll(finding => finding.Application is not null);
        return Of(code == ErrorCode.Damaged && isOfApplications ? ErrorCode.Degraded : code, text, findings);
    }

    /// <summary>The result of a job that threw this exception.</summary>
    public static JobResult Failure(Exception exception) =>
        exception switch
        {
            DrException known => new JobResult(known.Code, known.Message, known.Hint),
            // Data that is too large for memory is spooled to a local disk.
            _ when FullDisk.Caused(exception) => new JobResult(
                ErrorCode.Failed,
                $"a disk of this machine is full: {exception.Message}",
                "free space on that disk; the job is retried automatically"
            ),
            _ => new JobResult(
                ErrorCode.Failed,
                $"unexpected {exception.GetType().Name}: {exception.Message}",
                "this is a bug in Dr; please report it with the service log"
            ),
        };
}
