using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Measurements;

namespace Dr.Modules.Restores;

/// <summary>The measurements and findings of a preflight. Sections that were not checked are null or empty.</summary>
/// <param name="Hosts">The hosts of the etcd part.</param>
/// <param name="Cluster">The cluster that objects are restored into.</param>
/// <param name="Machines">Hardware and network measurements.</param>
public sealed record PreflightReport(
    IReadOnlyList<MeasuredHost> Hosts,
    IReadOnlyList<Finding> Findings,
    MeasuredServer? MySql = null,
    MeasuredCluster? Cluster = null,
    MachinesReport? Machines = null
)
{
    internal static PreflightReport Join(IReadOnlyList<PreflightReport> parts) =>
        new(
            [.. parts.SelectMany(part => part.Hosts)],
            [.. parts.SelectMany(part => part.Findings)],
            parts.Select(part => part.MySql).FirstOrDefault(server => server is not null),
            parts.Select(part => part.Cluster).FirstOrDefault(cluster => cluster is not null),
            parts.Select(part => part.Machines).FirstOrDefault(machines => machines is not null)
        );

    /// <summary>A restore onto these hosts is refused.</summary>
    public bool Refused => Findings.Any(finding => finding.Severity == Severity.Critical);

    /// <exception cref="DrException">The hosts are refused, and why.</exception>
    internal void RefuseCritical() => RefuseCritical("the hosts are refused", finding => finding.Message);

    /// <exception cref="DrException">The server or the cluster is refused, and why.</exception>
    internal void RefuseCritical(string place) =>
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
        var acceptable = refusals.Select(finding => finding.Code).Where(Acceptance.Codes.Contains).Distinct().ToList();
        var accept =
            acceptable.Count > 0 && refusals.All(finding => acceptable.Contains(finding.Code))
                ? $"or continue anyway with `--accept {string.Join(',', acceptable)}`"
                : "";
        return refusals.Select(finding => finding.Hint).Append(accept).Where(hint => hint.Length > 0).Distinct();
    }
}

/// <summary>One host as measured. Unmeasured values are null.</summary>
/// <param name="CanBump">Whether its tools can raise revisions.</param>
/// <param name="FreeBytes">Free space for the member's data.</param>
/// <param name="SyncP99">The 99th percentile of fdatasync, in milliseconds.</param>
public sealed record MeasuredHost(
    string Host,
    string? EtcdVersion,
    bool? CanBump,
    int? Cores,
    long? MemoryBytes,
    long? FreeBytes,
    double? SyncP99
);

/// <summary>The database server as measured. Unmeasured values are null.</summary>
/// <param name="Address">Host and port, or socket.</param>
/// <param name="Server">For display: <c>MariaDB 10.11.6</c>.</param>
/// <param name="MaxAllowedPacket">The size of the largest statement that it accepts, in bytes.</param>
/// <param name="FreeBytes">Free space in its data directory.</param>
/// <param name="Existing">Tables, views, routines and events in each schema that would be restored into, by name.</param>
public sealed record MeasuredServer(
    string Address,
    string? Server,
    long? MaxConnections,
    long? MaxAllowedPacket,
    long? FreeBytes,
    IReadOnlyDictionary<string, int> Existing
);

/// <summary>The API server that objects are restored into. The version is null if it did not respond.</summary>
public sealed record MeasuredCluster(string Address, string? Version);
