using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Runs;

namespace Dr.Sources.Keys.Capture;

/// <summary>
/// Key material that is in no snapshot: certificates, signing keys, encryption configuration, kubeconfigs, units. Each bundle is one
/// artifact, encrypted to separate recipients.
/// </summary>
/// <param name="previous">The previous point's facts, if any.</param>
/// <param name="ssh">The ssh executable.</param>
public sealed class KeySource(
    KeyCaptureOptions options,
    KeyFacts? previous,
    IProgress<RunEvent> progress,
    TimeProvider clock,
    string ssh = "ssh"
) : ISource
{
    // Updates often reboot machines during the backup window; a one-minute outage must not lose that night's keys.
    private static readonly TimeSpan[] s_pauses = [TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(60)];

    public string Name => KeyFacts.SourceName;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        var collected = await progress.StepAsync(
            "keys/collect",
            "collect the key material",
            () => new KeySurvey(options, clock, s_pauses, ssh).RunAsync(previous, cancellationToken),
            found =>
                $"{found.Bundles.Count} bundles, {found.Bundles.Sum(bundle => bundle.Files.Count(file => file.IsFile))} files"
        );
        return new KeyCapture(options, collected);
    }

    private sealed class KeyCapture(KeyCaptureOptions options, CollectedKeys collected) : ICapture
    {
        public IReadOnlyList<IArtifactCapture> Artifacts =>
            [
                .. collected.Bundles.Select(bundle => new DocumentCapture(
                    KeyFacts.Artifact(bundle.Bundle.Name),
                    BundleArchive.Write(bundle.Files),
                    options.Recipients
                )),
            ];

        public int Parallelism => 1;

        public Task<SourceReport> EndAsync(CancellationToken cancellationToken) =>
            Task.FromResult(
                new SourceReport(
                    collected.Facts.ToJson(),
                    collected.Findings,
                    [
                        .. collected
                            .Findings.Where(finding => finding.Code == Codes.Keys.NotCollected)
                            .Select(finding => new LeftOut($"{KeyFacts.Artifact(finding.Subject)}", finding.Message)),
                        .. collected.Facts.Escrow.Select(KeptElsewhere),
                    ],
                    SealedFacts()
                )
            );

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        // Lists what a restore needs besides the point. The location is visible only to those who can decrypt the point.
        private static LeftOut KeptElsewhere(EscrowFacts kept) =>
            new(
                kept.What,
                kept.Proven is { } day
                    ? $"kept elsewhere, last proven on {day:yyyy-MM-dd}"
                    : "kept elsewhere, never proven"
            );

        private JsonObject? SealedFacts() =>
            options.Escrow.Count == 0
                ? null
                : new JsonObject
                {
                    ["escrow"] = new JsonArray([
                        .. options.Escrow.Select(kept => new JsonObject
                        {
                            ["what"] = kept.Facts.What,
                            ["where"] = kept.Where,
                        }),
                    ]),
                };
    }
}
