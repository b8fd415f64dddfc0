using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Modules.Measurements;

namespace Dr.Modules.Restores;

/// <summary>The findings of a preflight. Each part adds its measurements as a section.</summary>
public sealed record PreflightReport(IReadOnlyList<Finding> Findings) : Sectioned
{
    /// <summary>Hardware and network measurements; null if no part needs them.</summary>
    public MachinesReport? Machines { get; init; }

    /// <summary>The addresses of the servers that the restore writes to, apart from the hosts.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Targets { get; init; } = [];

    public static PreflightReport Join(IReadOnlyList<PreflightReport> parts)
    {
        var joined = new PreflightReport([.. parts.SelectMany(part => part.Findings)])
        {
            Machines = parts.Select(part => part.Machines).FirstOrDefault(machines => machines is not null),
            Targets = [.. parts.SelectMany(part => part.Targets)],
        };
        foreach (var part in parts)
        {
            foreach (var name in part.SectionNames)
            {
                joined.SetSection(name, part.Section<object>(name));
            }
        }

        return joined;
    }

    /// <summary>A restore onto these hosts is refused.</summary>
    public bool Refused => Findings.Any(finding => finding.Severity == Severity.Critical);

    /// <exception cref="DrException">The hosts are refused, and why.</exception>
    public void RefuseCritical() => RefuseCritical("the hosts are refused", finding => finding.Message);

    /// <exception cref="DrException">The server or the cluster is refused, and why.</exception>
    public void RefuseCritical(string place) =>
        RefuseCritical($"{place} is refused", finding => $"{finding.Subject}: {finding.Message}");

    private void RefuseCritical(string refused, Func<Finding, string> why)
    {
        var refusals = Findings.Where(finding => finding.Severity == Severity.Critical).ToList();
        if (refusals.Count > 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{refused}: {string.Join("; ", refusals.Select(why))}",
                string.Join("; ", Hints(refusals))
            );
        }
    }

    private static IEnumerable<string> Hints(IReadOnlyList<Finding> refusals)
    {
        var acceptable = refusals
            .Select(finding => finding.Code)
            .Where(Acceptance.Acceptable.Contains)
            .Distinct()
            .ToList();
        var condition = acceptable.Exists(Acceptance.ProtectsProduction)
            ? ", only if you know that the rehearsal cannot reach production,"
            : "";
        var accept =
            acceptable.Count > 0 && refusals.All(finding => acceptable.Contains(finding.Code))
                ? $"or{condition} continue with `--accept {string.Join(',', acceptable)}`"
                : "";
        return refusals.Select(finding => finding.Hint).Append(accept).Where(hint => hint.Length > 0).Distinct();
    }
}
