using Dr.Findings;

namespace Dr.Modules.Measurements;

/// <summary>Applies the findings that the user has accepted. Pure.</summary>
/// <remarks>
/// Only machine and network findings can be accepted, not those that would make a restore fail or do harm. Only the user knows whether
/// a rehearsal is isolated although it uses the real addresses.
/// </remarks>
public static class Acceptance
{
    /// <summary>A machine of a rehearsal reaches the real cluster.</summary>
    public const string SourceReachable = "rehearsal.source-reachable";

    /// <summary>A rehearsal would write to a server at the real one's address. On an isolated network it may be another server.</summary>
    public const string TargetIsSource = "rehearsal.target-is-source";

    /// <summary>The workloads of a rehearsal may reach addresses outside its machines.</summary>
    public const string NotIsolated = "rehearsal.not-isolated";

    private static readonly string[] s_more =
    [
        SourceReachable,
        TargetIsSource,
        NotIsolated,
        "network.port-blocked",
        "network.port-closed",
        "network.port-taken",
        "network.no-way",
        "network.stranger",
        "certificate.expired",
        "certificate.too-early",
        "certificate.other-name",
    ];

    /// <summary>Codes that may be accepted.</summary>
    public static IReadOnlyList<string> Codes { get; } = [.. Figures.All.Select(figure => figure.Code), .. s_more];

    /// <summary>Whether accepting the code in error lets a rehearsal change production.</summary>
    public static bool ProtectsProduction(string code) => code is SourceReachable or TargetIsSource or NotIsolated;

    /// <summary>Downgrades accepted findings to warnings, and marks them as accepted.</summary>
    /// <param name="accepted"><c>CODE</c>, or <c>CODE@SUBJECT</c> for one host.</param>
    public static IReadOnlyList<Finding> Apply(IReadOnlyList<Finding> findings, IReadOnlyList<string> accepted) =>
        [
            .. findings.Select(finding =>
                finding.Severity == Severity.Critical
                && (accepted.Contains(finding.Code) || accepted.Contains($"{finding.Code}@{finding.Subject}"))
                && Codes.Contains(finding.Code)
                    ? finding with
                    {
                        Severity = Severity.Warning,
                        Message = $"{finding.Message} (accepted)",
                    }
                    : finding
            ),
        ];
}
