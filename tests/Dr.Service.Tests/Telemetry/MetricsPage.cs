using System.Text.RegularExpressions;

namespace Dr.Service.Tests.Telemetry;

/// <summary>The tables of docs/reference/metrics.md.</summary>
internal static partial class MetricsPage
{
    public static string Root { get; } = FindRoot();

    /// <summary>In ordinal order of names.</summary>
    public static IReadOnlyList<(string Name, string Type)> Rows =>
        [
            .. Row()
                .Matches(File.ReadAllText(Path.Combine(Root, "docs/reference/metrics.md")))
                .Select(row => (row.Groups[1].Value, row.Groups[2].Value))
                .OrderBy(row => row.Item1, StringComparer.Ordinal),
        ];

    private static string FindRoot([System.Runtime.CompilerServices.CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", "..", ".."));

    [GeneratedRegex(@"^\| `(dr_[a-z_]+)(?:\{[^}]*\})?` \| (gauge|counter) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
