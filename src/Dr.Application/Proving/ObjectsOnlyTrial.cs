using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.EtcdObjects.Sandboxes;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Application.Proving;

/// <summary>
/// Tests the cluster objects of a point without etcd by restoring them into an empty cluster, if this machine can run one. A failure may
/// be that cluster's fault, for example its version. Each object is then only checked against its digest, and the proof says so.
/// </summary>
/// <param name="sandbox">Receives their archive, which stays there.</param>
/// <param name="cluster">Null if this machine lacks the programs.</param>
/// <param name="restoring">Runs the same restore as an operator.</param>
internal sealed class ObjectsOnlyTrial(
    Sandbox sandbox,
    SandboxCluster? cluster,
    SandboxRestore restoring,
    IProgress<RunEvent> progress
)
{
    private const string Drill =
        "`dr-restore drill latest --inventory FILE` restores them into the cluster that FILE names under objects";

    // An empty cluster has no Secrets, webhook backends or disks. None of that changes how an object is restored.
    private static readonly string[] s_expected =
    [
        Codes.Objects.SecretMissing,
        Codes.Objects.Parked,
        Codes.Objects.ClaimEmpty,
    ];

    /// <exception cref="IntegrityException">An object differs from what was captured, or cannot be read.</exception>
    public async Task<ObjectsReport> TryAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        var why = "there is no etcd with kube-apiserver on this machine";
        if (cluster is not null)
        {
            (var restored, why) = await RestoreAsync(cluster, source, cancellationToken);
            if (restored is not null)
            {
                return restored;
            }
        }

        return await progress.StepAsync(
            SandboxObjects.Step,
            "read every object",
            () => ReadAsync(source, why, cancellationToken),
            seen => seen.Covered.Text
        );
    }

    /// <summary>Returns null and the reason if not all objects were restored.</summary>
    private async Task<(ObjectsReport? Report, string Why)> RestoreAsync(
        SandboxCluster empty,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var place = await progress.StepAsync(
                "proof/cluster",
                "start an empty cluster in the sandbox",
                () => empty.StartAsync(source.Point.Cluster, cancellationToken),
                _ => "it is ready"
            );
            var (plan, report) = await restoring.RunAsync(place, source, cancellationToken);
            if (report is not { Damaged: false, Objects: { Equal: > 0, Different: 0, Missing: 0 } })
            {
                var worst = report
                    .Findings.Where(finding => !s_expected.Contains(finding.Code))
                    .MaxBy(finding => finding.Severity);
                var what = worst is null ? "nothing could be compared" : $"{worst.Subject} {worst.Message}";
                return (null, $"an empty cluster did not accept all objects unchanged: {what}");
            }

            // All objects were restored. What else an empty cluster lacks is not worth reporting every night.
            var lacking = Redacted(report.Findings);
            var trial = TrialVerdict.Evaluate(
                source.Point.Manifest,
                plan,
                report with
                {
                    Findings = [],
                },
                null,
                lacking
            );
            return (new ObjectsReport(trial.Covered[0], lacking) { Trial = trial }, "");
        }
        // Also catches damage: if the point is damaged, reading each object finds that again.
        catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, exception.Message);
        }
    }

    private async Task<ObjectsReport> ReadAsync(RestoreSource source, string why, CancellationToken cancellationToken)
    {
        var folder = sandbox.NewFolder(RestoreParts.Objects);
        var archive = await RecordedObjects.TarAsync(source, folder, cancellationToken);
        var objects = await Task.Run(() => Count(archive, cancellationToken), cancellationToken);
        return new ObjectsReport(
            new CoveredPart(RestoreParts.Objects, $"{objects} objects read, each as captured; NOT restored"),
            [
                // The reason names objects, so the unsealed version omits it.
                cluster is null
                    ? NotRestored(why, $"{SandboxApiServer.Hint}, and etcd beside it; or {Drill}")
                    : NotRestored(why, Drill) with
                    {
                        Unsealed = NotRestored("an empty cluster did not accept all objects unchanged", Drill),
                    },
            ]
        )
        {
            State = SourceProofState.OnlyRead,
        };
    }

    /// <summary>Reports restored objects with a value that was redacted at capture and exists nowhere else in the point. Pure.</summary>
    internal static IReadOnlyList<Finding> Redacted(IReadOnlyList<Finding> findings)
    {
        var count = findings.Count(finding => finding.Code == Codes.Objects.Redacted);
        return count == 0
            ? []
            :
            [
                // Without their names, because the proof is stored unencrypted.
                new Finding(
                    Severity.Warning,
                    Codes.Objects.Redacted,
                    HumanText.Count(count, "object"),
                    "restored with REDACTED-BY-DR in place of a value that was removed at capture: anything that reads it will fail",
                    "move such values into Secrets, or set objects.leaks of this cluster to report"
                ),
            ];
    }

    // A warning even if the database proves the point, because nothing else in it restores these objects.
    private static Finding NotRestored(string why, string hint) =>
        new(
            Severity.Warning,
            Codes.Proof.NotCovered,
            RestoreParts.Objects,
            $"objects were read and not restored: {why}",
            hint
        );

    private static int Count(string archive, CancellationToken cancellationToken)
    {
        var count = 0;
        foreach (var _ in new ObjectArchive(archive).ReadObjects())
        {
            cancellationToken.ThrowIfCancellationRequested();
            count++;
        }

        return count;
    }
}
