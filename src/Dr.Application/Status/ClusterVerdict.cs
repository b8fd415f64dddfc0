using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Protection;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>Whether a cluster is protected. Nothing else decides this, for a command, the page or the API. Pure.</summary>
/// <param name="Findings">Worst first.</param>
public sealed record ClusterVerdict(
    ProtectionState State,
    IReadOnlyList<RestorableSource> Sources,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Worst first, without those that are deleted.</summary>
    public IReadOnlyList<ApplicationStatus> Applications { get; private init; } = [];

    /// <param name="seen">From <see cref="ProtectionReader"/>.</param>
    /// <param name="continuous">Null if changes are not to be stored.</param>
    /// <param name="warnings">About the copies and the service. They never make a cluster unprotected.</param>
    public static ClusterVerdict Of(
        ClusterProtection seen,
        LogOverview logs,
        ContinuousOptions? continuous,
        IReadOnlyList<Finding> warnings,
        DateTimeOffset now
    )
    {
        var lags =
            from source in seen.Sources
            where
                source.ChangesIn == source.Source && !source.IsCutOff && now - source.Moment > continuous?.ToleratedLag
            select Lag(source.Source, source.Moment!.Value, source.LagCause);
        List<Finding> findings = [.. seen.Findings];
        findings.AddRange(warnings.Where(IsNew).ToList());
        findings.AddRange(lags.Where(IsNew).ToList());
        var applications = seen.Applications.Count == 0 ? [] : ApplicationStatus.Of(seen, logs, findings, now);
        return new(
            StateOf(seen, findings, applications),
            seen.Sources,
            [.. findings.OrderByDescending(finding => finding.Severity)]
        )
        {
            Applications =
            [
                .. applications.ExceptBy(seen.Deleted.Select(deleted => deleted.Name), application => application.Name),
            ],
        };

        bool IsNew(Finding finding) =>
            !findings.Exists(known => (known.Code, known.Subject) == (finding.Code, finding.Subject));
    }

    private static ProtectionState StateOf(
        ClusterProtection seen,
        List<Finding> findings,
        IReadOnlyList<ApplicationStatus> applications
    )
    {
        if (IsUnprotected(seen, applications))
        {
            return ProtectionState.Unprotected;
        }

        // A new application or database waits for its first proof. That needs attention only if no application has proven claims.
        var lacksProof =
            seen.NewestProven is null
            || (seen.Applications.Count > 0 && seen.Applications.All(application => application.ProvenAt is null));
        var lacksData = seen.Sources.Any(source => source.Moment is null || !source.IsComplete);
        return lacksProof || lacksData || findings.Exists(finding => finding.IsDegrading)
            ? ProtectionState.Attention
            : ProtectionState.Protected;
    }

    // An application has a state of its own. Only the loss of all of them is also that of the cluster.
    private static bool IsUnprotected(ClusterProtection seen, IReadOnlyList<ApplicationStatus> applications)
    {
        var critical = seen
            .Findings.Where(finding => finding.Severity == Severity.Critical)
            .ToLookup(finding => finding.Application);
        return critical.Contains(null)
            || (
                applications.Count > 0
                && applications.All(application =>
                    application.State == ProtectionState.Unprotected && critical.Contains(application.Name)
                )
            );
    }

    /// <summary>For people: without the finding that only says that the newest point has warnings, if another one describes them.</summary>
    public static IReadOnlyList<Finding> WithoutSummary(IReadOnlyList<Finding> findings) =>
        findings.Any(finding => finding.Code == Codes.Protection.Partial)
            ? [.. findings.Where(finding => finding.Code != Codes.Protection.Degraded)]
            : findings;

    /// <param name="last">The segment that ends a chain.</param>
    public static Finding Gap(SegmentHeader last) =>
        new(
            Severity.Warning,
            Codes.Continuous.Gap,
            last.Source,
            $"{last.Source} cannot be restored to moments between {HumanText.Time(last.Until > SegmentHeader.UnknownTime ? last.Until : last.Chain.Time)} and the next point: {last.Gap}",
            "Dr takes a new point by itself; `dr-restore list` shows what is covered"
        );

    /// <param name="cause">Null if it is not known.</param>
    public static Finding Lag(string source, DateTimeOffset since, string? cause) =>
        new(
            Severity.Warning,
            Codes.Continuous.Lag,
            source,
            $"no change of {source} has been stored since {HumanText.Time(since)}{(cause is null ? "" : $": {cause}")}",
            "check that dr-service is running, then run `dr-service check`"
        );
}

public enum ProtectionState
{
    Protected,

    /// <summary>It can be restored, with a warning; or no point, or no application, is proven yet.</summary>
    Attention,

    /// <summary>It has no point, its newest is damaged, or its objective for data loss is missed. For a cluster: of its control plane, or of all its applications.</summary>
    Unprotected,

    Unknown,
}
