using System.Text.RegularExpressions;
using Dr.Bench.Comparisons;

namespace Dr.Bench;

/// <summary>Which programs were compared.</summary>
internal static partial class Versions
{
    /// <param name="programs">The stock programs that the benchmark uses.</param>
    public static async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        BenchSettings settings,
        IReadOnlyList<string> programs,
        CancellationToken cancellationToken
    )
    {
        var versions = new Dictionary<string, string>
        {
            ["Dr"] = Number(await BenchEnvironment.OutputAsync(settings.Service, ["--version"], cancellationToken)),
            ["zstd"] = Number(await BenchEnvironment.OutputAsync("zstd", ["--version"], cancellationToken)),
            ["age"] = Number(await BenchEnvironment.OutputAsync("age", ["--version"], cancellationToken)),
            [".NET"] = Environment.Version.ToString(),
        };
        foreach (var program in programs)
        {
            var output = await BenchEnvironment.OutputAsync(program, ["--version"], cancellationToken);
            versions[Path.GetFileName(program)] = Number(output);
        }

        return versions;
    }

    private static string Number(string text) => NumberPattern().Match(text).Value;

    [GeneratedRegex(@"\d+\.\d+(?:\.\d+)?(?:\+[0-9a-f]{1,12})?", RegexOptions.NonBacktracking)]
    private static partial Regex NumberPattern();
}
