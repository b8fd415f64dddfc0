using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Runs;
using Dr.Verification;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Checks that a store lists no partial point. Runs in-process, because starting a program takes longer than the check.</summary>
internal static class StoreProof
{
    /// <summary>
    /// Asserts that every listed point is intact down to its plaintext and that none is marked as damaged. Returns the ids.
    /// </summary>
    public static async Task<IReadOnlyList<string>> HoldsOnlyWholePointsAsync(
        Stage stage,
        CancellationToken cancellationToken
    )
    {
        using var points = stage.Points();
        var listing = await points.ListAsync(cancellationToken);
        Assert.DoesNotContain(listing.Findings, finding => finding.Severity == Severity.Critical);
        var verification = points.Verifying(VerificationDepth.Opened, new Progress<RunEvent>());
        foreach (var entry in listing.Points)
        {
            var report = await verification.RunAsync(entry.Point, cancellationToken);
            Assert.DoesNotContain(report.Findings, finding => finding.IsDamage || finding.IsDegrading);
        }

        return [.. listing.Points.Select(entry => $"{entry.Point.Id}")];
    }

    /// <summary>Asserts that the next backup succeeds normally, keeps the existing points and adds one.</summary>
    public static async Task<JsonNode> NextBackupIsUndisturbedAsync(
        Stage stage,
        IReadOnlyList<string> before,
        CancellationToken cancellationToken
    )
    {
        var report = (await stage.BackUpAsync(cancellationToken)).AssertExitCode(0).Json;
        var after = await HoldsOnlyWholePointsAsync(stage, cancellationToken);
        Assert.Equal([(string)report["id"]!, .. before], after);
        return report;
    }
}
