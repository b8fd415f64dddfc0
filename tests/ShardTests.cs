using System.IO.Enumeration;
using System.Text.Json;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Tests;

/// <summary>Compiled into every test project. A slow test outside of all shards would never run.</summary>
public sealed class ShardTests
{
    [Fact]
    public async Task Every_slow_class_is_in_one_shard_and_every_pattern_matches_a_slow_class()
    {
        var project = typeof(ShardTests).Assembly.GetName().Name!;
        var patterns = File.ReadLines(Path.Combine(Lab.Root, "tests", "shards.txt"))
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ')[^1])
            .Where(pattern => pattern.StartsWith($"{project}.", StringComparison.Ordinal))
            .ToList();

        var listed = await StockTools.RunAsync(
            Path.Combine(AppContext.BaseDirectory, project),
            [
                "-preEnumerateTheories",
                "-trait",
                $"{Tier.Name}={Tier.Slow}",
                "-noLogo",
                "-noColor",
                "-list",
                "classes/json",
            ]
        );

        var classes = JsonSerializer.Deserialize<string[]>(listed.Succeeded().Output)!;
        Assert.All(classes, name => Assert.Single(patterns, pattern => Matches(pattern, name)));
        Assert.All(patterns, pattern => Assert.Contains(classes, name => Matches(pattern, name)));
    }

    private static bool Matches(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name);
}
