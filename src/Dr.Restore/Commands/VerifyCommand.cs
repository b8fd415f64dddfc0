using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Restore.Views;
using Dr.Verification;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class VerifyCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;

    private readonly Option<VerificationDepth> _depth = new("--depth")
    {
        Description =
            "stored (the default): check signature, sizes and digests; opened: also decrypt and compare everything (needs an identity)",
        HelpName = "stored|opened",
    };

    private readonly Option<bool> _record = new("--record")
    {
        Description = "add the outcome to the point's signed proofs (needs signing.key)",
    };

    public VerifyCommand(ProgramEnvironment environment)
        : base(environment, "verify", "Check a stored recovery point against its signed manifest.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Options.Add(_depth);
        Options.Add(_record);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _depth.AcceptOnlyFromAmong(StringComparer.OrdinalIgnoreCase, "stored", "opened");
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore verify latest", "check that the stored data matches what was signed"),
            new("dr-restore verify latest --depth opened", "also check that it decrypts to the captured bytes"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var points = Points.Of(invocation, invocation.Value(_cluster));
        using var recorder = invocation.Value(_record) ? Recording(invocation, points) : null;
        var depth = invocation.Value(_depth);
        var view = await invocation.WithProgressAsync(async progress =>
        {
            var verifier = points.Verifying(depth, progress);
            var point = await points.OpenAsync(invocation.Required(_point), cancellationToken);
            var startedAt = invocation.Clock.GetTimestamp();
            var report = await verifier.RunAsync(point, cancellationToken);
            var took = invocation.Clock.GetElapsedTime(startedAt).TotalSeconds;
            var proof = recorder is null ? null : await recorder.RecordAsync(point, report, took, cancellationToken);
            var ofProofs = await points.Catalog.CheckProofsAsync(point, cancellationToken);
            var ofLocks = report.Passed
                ? await points.Locks.RunAsync(point, checksAllShared: true, cancellationToken)
                : [];
            return new VerificationView(
                report with
                {
                    Findings = [.. report.Findings, .. ofProofs, .. ofLocks],
                },
                report.Passed,
                proof
            );
        });
        invocation.Write(view, console => Show(console, view));
        return view.Report.Code();
    }

    private static ProofRecorder Recording(Invocation invocation, ConfiguredPoints points) =>
        new(
            invocation.ReadConfiguration(),
            points.Layout,
            RestoreComposition.ProgramName,
            invocation.ProgramEnvironment
        );

    private static void Show(IAnsiConsole console, VerificationView view)
    {
        var report = view.Report;
        console.Facts(
            ("point", $"{report.Id}"),
            ("depth", report.Depth.Word()),
            ("checked", $"{HumanText.Count(report.ObjectsChecked, "object")}, {HumanText.Size(report.BytesRead)}"),
            ("outcome", view.Passed ? "as recorded" : $"DAMAGED: {HumanText.Count(report.Findings.Count, "finding")}"),
            ("proof", view.Proof is null ? "not recorded" : "recorded")
        );
        console.Findings(report.Findings);
    }
}
