using Dr.Application.Configuration;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;

namespace Dr.Application.Proving;

/// <summary>Derives the verdict on a point from the result of its restore. Pure.</summary>
public static class TrialVerdict
{
    /// <summary>
    /// The parts that hold the cluster's data. Each must be tested before a point counts as proven. An alternative counts only if the point
    /// lacks the default part.
    /// </summary>
    public static IReadOnlyList<string> DataParts(Manifest manifest, IReadOnlyList<ISourceModule> modules)
    {
        var catalog = new PartCatalog(modules);
        return catalog.WithoutAlternatives([
            .. catalog.Names.Where(name => manifest.Sources.ContainsKey(name) && catalog[name].SandboxLimit is null),
        ]);
    }

    /// <param name="asked">A part that was checked without restoring it, if any.</param>
    /// <param name="findings">The findings of other checks. A critical one prevents the point from being proven.</param>
    public static TrialReport Evaluate(
        Manifest manifest,
        RestorePlan plan,
        RestoreReport report,
        CoveredPart? asked,
        IReadOnlyList<Finding> findings,
        IReadOnlyList<ISourceModule>? modules = null,
        SourceProofState askedState = SourceProofState.Compared
    )
    {
        modules ??= SourceModules.BuiltIn;
        var catalog = new PartCatalog(modules);
        var parts = DataParts(manifest, modules);
        var verdicts = modules
            .Select(module => (Part: module.Name, Verdict: module.Evaluate(manifest, plan, report)))
            .Where(result => result.Verdict is not null)
            .ToDictionary(result => result.Part, result => result.Verdict!);
        List<Finding> hollow =
        [
            .. parts
                .Where(part =>
                    verdicts.GetValueOrDefault(part) is { IsEmpty: true, MayBeEmpty: false }
                    || HasNoObjects(part, manifest)
                )
                .Select(Empty),
            .. verdicts.Values.Select(verdict => verdict.Objection).OfType<Finding>(),
        ];

        var rows = Rows(
            catalog,
            manifest,
            parts,
            [
                .. verdicts.Select(pair => RowOf(pair.Key, pair.Value, parts.Contains(pair.Key))),
                .. asked is null
                    ? Array.Empty<ProofRow>()
                    : [new(asked.Part, askedState, parts.Contains(asked.Part), asked.Text)],
                .. Doubts(report, findings),
            ]
        );
        var damage = report.OutcomeFindings.Concat(findings).Where(finding => finding.IsDamage).ToList();
        var isOnlyOfApplications = damage.Count > 0 && damage.TrueForAll(finding => finding.IsOfWholeApplication);
        var isDamaged = (report.Damaged || damage.Count > 0) && !isOnlyOfApplications;
        var trial = new TrialReport
        {
            Passed = ProofOutcome.Of(rows, isDamaged).Passed,
            Rows = rows,
            Restore = report,
            Covered =
            [
                .. catalog.InOrder(verdicts.Keys).Select(part => new CoveredPart(part, verdicts[part].Covered)),
                .. asked is null ? Array.Empty<CoveredPart>() : [asked],
            ],
            Servers = catalog
                .InOrder(verdicts.Keys)
                .Where(part => verdicts[part].Server is not null)
                .ToDictionary(part => part, part => verdicts[part].Server!),
            Sizes = catalog.SizesOf(plan),
            Times = verdicts.Values.Select(verdict => verdict.Times).FirstOrDefault(times => times is not null),
            Findings =
            [
                .. report.Findings.Union(findings),
                .. hollow,
                .. manifest.Findings.Where(finding =>
                    PointGaps.AbnormalSource(finding) is not null || PointGaps.IsInconsistency(finding)
                ),
            ],
        };
        return WithApplications(trial, report.OutcomeFindings);
    }

    /// <summary>Adds a row for each application whose data has not passed. The rest of the point is proven without it.</summary>
    public static TrialReport WithApplications(TrialReport trial, IReadOnlyList<Finding> findings)
    {
        var failures = findings.Where(finding => finding is { IsDegrading: true, IsOfWholeApplication: true }).ToList();
        var rows = failures.Select(finding => new ProofRow(
            finding.Subject,
            finding.IsDamage ? SourceProofState.Failed : SourceProofState.Abnormal,
            IsData: false,
            finding.Message
        )
        {
            PartOf = RestoreParts.Volumes,
        });
        return trial with
        {
            Rows = [.. trial.Rows, .. rows.DistinctBy(row => row.Source)],
            // An inconclusive proof is not recorded, but damage must be.
            Passed = trial.Passed ?? (failures.Exists(finding => finding.IsDamage) ? false : null),
        };
    }

    /// <summary>The verdict for a restore that stopped because it found damage.</summary>
    public static TrialReport Damaged(RecoveryPointId id, DrException exception) =>
        new()
        {
            Passed = false,
            Findings =
            [
                new Finding(
                    Severity.Critical,
                    Codes.Point.Damaged,
                    $"{id}",
                    exception.Message,
                    // A step's hint says how to resume its run, which does not help here.
                    (exception.InnerException as DrException ?? exception).Hint
                )
                {
                    IsDamage = true,
                },
            ],
        };

    /// <summary>The verdict if no source but the objects could be tested.</summary>
    internal static TrialReport WithoutRestore(
        Manifest manifest,
        ObjectsReport? objects,
        IReadOnlyList<ISourceModule> modules
    )
    {
        var rows = Rows(
            new PartCatalog(modules),
            manifest,
            DataParts(manifest, modules),
            objects is null ? [] : [new(objects.Covered.Part, objects.State, true, objects.Covered.Text)]
        );
        return objects?.Trial
            ?? new TrialReport
            {
                Passed = ProofOutcome.Of(rows, isDamaged: false).Passed,
                Rows = rows,
                Covered = objects is null ? [] : [objects.Covered],
                Findings = objects?.Findings ?? [],
            };
    }

    /// <summary>The worst result of each source. One without a result was not tried.</summary>
    private static List<ProofRow> Rows(
        PartCatalog catalog,
        Manifest manifest,
        IReadOnlyList<string> data,
        List<ProofRow> results
    )
    {
        results.AddRange(
            data.Where(part => HasNoObjects(part, manifest))
                .Select(part => new ProofRow(part, SourceProofState.Empty, true, "no objects"))
        );
        results.AddRange(
            from finding in manifest.Findings
            let source = PointGaps.AbnormalSource(finding)
            where source is not null && !manifest.IsOfApplications(finding)
            select new ProofRow(source, SourceProofState.Abnormal, true, $"{finding.Subject}: {finding.Message}")
        );
        return
        [
            .. catalog
                .InOrder(manifest.Policy.Sources.Union(data).Union(results.Select(row => row.Source)))
                .Select(source =>
                    results.Where(row => row.Source == source).MaxBy(row => row.State)
                    ?? new ProofRow(
                        source,
                        SourceProofState.NotTried,
                        data.Contains(source),
                        manifest.Sources.ContainsKey(source) ? "not restored here" : "not in this point"
                    )
                ),
        ];
    }

    private static ProofRow RowOf(string source, SourceVerdict verdict, bool isData) =>
        new(
            source,
            verdict.IsEmpty ? SourceProofState.Empty
                : !verdict.IsEqual || verdict.Objection is not null ? SourceProofState.Failed
                : verdict.IsOnlyRead ? SourceProofState.OnlyRead
                : SourceProofState.Compared,
            isData && verdict is not { IsEmpty: true, MayBeEmpty: true },
            verdict.Covered
        );

    // Empty data always compares equal, and a pass would hide that the wrong server, or an emptied one, is being captured.
    private static Finding Empty(string part) =>
        new(
            Severity.Warning,
            Codes.Proof.Empty,
            part,
            $"{part} was empty when the point was captured: there was nothing to compare, so the point is not proven",
            $"check that clusters[].{part} in dr.yaml names the right server and that it was not emptied; `dr-restore list` shows older points"
        );

    // Taken from the manifest, because a sandbox only reads the objects and its report has none.
    private static bool HasNoObjects(string part, Manifest manifest) =>
        part == RestoreParts.Objects && (long?)manifest.Sources[part]?["objects"] == 0;

    // Database findings do not count: such problems were captured with the data, and the digests show that it was restored exactly.
    private static IEnumerable<ProofRow> Doubts(RestoreReport report, IReadOnlyList<Finding> findings) =>
        report
            .OutcomeFindings.Where(finding => finding.Code.Split('.')[0] is RestoreParts.Etcd or RestoreParts.Kubeadm)
            .Concat(findings)
            .Where(finding => finding.Severity == Severity.Critical)
            .Select(doubt => new ProofRow(doubt.Code.Split('.')[0], SourceProofState.Failed, true, doubt.Message));
}
