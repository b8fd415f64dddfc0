using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Application.Drills;

/// <summary>Reads and opens a point for a drill, and records the result as a proof.</summary>
/// <param name="limits">Null if the bandwidth is not limited.</param>
internal sealed class DrillReading(
    ConfiguredPoints points,
    ProofRecorder recorder,
    StoreLimits? limits,
    TimeProvider clock
)
{
    // Half of the time after which the service cancels a job.
    private static readonly TimeSpan s_longest = TimeSpan.FromHours(6);

    public async Task<VerificationReport> OpenAsync(
        RecoveryPoint point,
        StepTimes times,
        CancellationToken cancellationToken
    )
    {
        var readsAll =
            limits is null
            || limits.Downloads.TimeOf((await points.ListAsync(cancellationToken)).SharedSize) <= s_longest;
        var startedAt = clock.GetTimestamp();
        var report = await times.TimeAsync(
            "drill/open",
            "read and open every stored object",
            progress =>
                points.Verifying(VerificationDepth.Opened, progress).RunAsync(point, _ => readsAll, cancellationToken),
            seen => ($"{HumanText.Count(seen.ObjectsChecked, "object")}, {HumanText.Size(seen.BytesRead)}", seen.Passed)
        );
        var seconds = clock.GetElapsedTime(startedAt).TotalSeconds;
        await recorder.RecordAsync(point, report, seconds, cancellationToken);
        return readsAll ? report : report with { Findings = [.. report.Findings, NotRead(point)] };
    }

    private static Finding NotRead(RecoveryPoint point) =>
        new(
            Severity.Notice,
            Codes.Proof.NotCovered,
            $"{point.Id}",
            $"only a part of the volume data was read, because all of it takes more than {s_longest.TotalHours} hours at store.bandwidth",
            "`dr-restore verify` reads all of it, without that limit"
        );
}
