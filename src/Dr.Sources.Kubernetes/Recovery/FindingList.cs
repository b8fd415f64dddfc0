using Dr.Findings;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Shortens a list of thousands of findings to a readable length.</summary>
internal static class FindingList
{
    /// <summary>The number of findings reported per code. The rest are only counted.</summary>
    public const int MaxPerCode = 25;

    public static IReadOnlyList<Finding> Shorten(IEnumerable<Finding> findings) =>
        [
            .. findings
                .GroupBy(finding => (finding.Code, finding.Severity))
                .SelectMany(group =>
                {
                    var all = group.OrderBy(finding => finding.Subject, StringComparer.Ordinal).ToList();
                    return all.Count <= MaxPerCode ? all : [.. all.Take(MaxPerCode), More(all)];
                }),
        ];

    private static Finding More(List<Finding> all)
    {
        var rest = all.Count - MaxPerCode;
        return all[0] with { Subject = $"{rest} more", Message = $"the same applies to {rest} more objects" };
    }
}
