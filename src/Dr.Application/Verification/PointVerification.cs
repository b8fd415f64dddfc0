using Dr.EtcdObjects.Comparison;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Verification;

namespace Dr.Application.Verification;

/// <summary>Reads every stored object of a point and, if it opens them, compares its parts with each other.</summary>
public sealed class PointVerification(
    Verifier verifier,
    CompletenessCheck completeness,
    SharedVerification shared,
    PointReader reader,
    VerificationDepth depth
)
{
    public Task<VerificationReport> RunAsync(RecoveryPoint point, CancellationToken cancellationToken) =>
        RunAsync(point, _ => true, cancellationToken);

    /// <param name="reads">Whether the data of an application is read. Otherwise it only has to exist.</param>
    public async Task<VerificationReport> RunAsync(
        RecoveryPoint point,
        Func<string, bool> reads,
        CancellationToken cancellationToken
    )
    {
        var report = await verifier.VerifyAsync(point, depth, cancellationToken);
        if (point.HasSharedData)
        {
            report = await shared.AddAsync(
                report,
                new RestoreSource.FromPoint(point, reader),
                reads,
                cancellationToken
            );
        }
        if (depth != VerificationDepth.Opened || !report.HasControlPlanePassed())
        {
            return report;
        }

        var missing = await completeness.RunAsync(point, cancellationToken);
        return report with { Findings = [.. report.Findings, .. missing] };
    }
}
