using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests;

/// <summary>The rules of CONTRIBUTING.md that can be checked automatically.</summary>
public sealed partial class ConventionTests
{
    private static readonly string[] s_bannedWords =
    [
        "Manager",
        "Helper",
        "Util",
        "Utils",
        "Handler",
        "Info",
        "Vault",
        "Repository",
    ];

    private static IEnumerable<Type> OurTypes =>
        Solution
            .Assemblies.SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.Namespace?.StartsWith("Dr", StringComparison.Ordinal) == true)
            .Where(type => !type.Name.Contains('<', StringComparison.Ordinal) && !IsGenerated(type));

    [Fact]
    public void No_type_has_a_meaningless_name() =>
        Assert.Empty(
            OurTypes
                .Where(type => Array.Exists(s_bannedWords, word => LastWord(type.Name) == word))
                .Select(type => type.FullName)
        );

    [Fact]
    public void Classes_are_sealed_or_designed_for_inheritance() =>
        Assert.Empty(
            OurTypes
                .Where(type => type is { IsClass: true, IsSealed: false, IsAbstract: false })
                .Where(type => !typeof(Exception).IsAssignableFrom(type))
                .Select(type => type.FullName)
        );

    [Fact]
    public void No_production_file_is_longer_than_300_lines() =>
        Assert.Empty(Solution.SourceFiles("src").Where(file => File.ReadLines(file).Count() > 300).Select(Relative));

    [Fact]
    public void Scheduler_and_queue_jobs_only_delegate()
    {
        var jobs = Solution
            .SourceFiles("src/Dr.Service")
            .Where(file => Regex.IsMatch(file, @"/(Queues|Scheduling)/\w+Job\.cs$"));

        Assert.Equal(["FallsDueJob.cs", "WorkJob.cs"], jobs.Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.All(jobs, file => Assert.InRange(File.ReadLines(file).Count(), 1, 25));
    }

    [Fact]
    public void No_source_file_has_a_marker_for_postponed_work() =>
        Assert.Empty(
            Solution
                .SourceFiles("src", "tests")
                .Where(file => !file.EndsWith(nameof(ConventionTests) + ".cs", StringComparison.Ordinal))
                .Where(file => Postponed().IsMatch(File.ReadAllText(file)))
                .Select(Relative)
        );

    [Fact]
    public void Every_suppression_has_a_justification() =>
        Assert.Empty(
            Solution
                .SourceFiles("src", "tests")
                .SelectMany(file => File.ReadLines(file).Select(line => (File: Relative(file), Line: line)))
                .Where(place => place.Line.TrimStart().StartsWith("#pragma warning disable", StringComparison.Ordinal))
                .Where(place => !place.Line.Contains("why:", StringComparison.Ordinal))
        );

    [Fact]
    public void Every_implementation_of_the_store_contract_has_a_conformance_suite()
    {
        var stores = OurTypes
            .Where(type => type.IsClass && type.GetInterface("IObjectStore") is not null)
            .Select(type => type.Name);
        var suites = Solution
            .SourceFiles("tests")
            .Select(File.ReadAllText)
            .Where(text => text.Contains(": ObjectStoreConformance", StringComparison.Ordinal))
            .ToList();
        Assert.Empty(stores.Where(store => !suites.Exists(suite => suite.Contains(store, StringComparison.Ordinal))));
    }

    private static string Relative(string file) => Path.GetRelativePath(Solution.Root, file);

    // protoc's classes
    private static bool IsGenerated(Type type) => type.Namespace!.EndsWith(".Wire", StringComparison.Ordinal);

    private static string LastWord(string name) =>
        WordPattern().Matches(name.Split('`')[0]).LastOrDefault()?.Value ?? name;

    [GeneratedRegex("[A-Z][a-z0-9]*")]
    private static partial Regex WordPattern();

    [GeneratedRegex(@"NotImplementedException|\bTODO\b|\bFIXME\b|\bHACK\b|Skip\s*=\s*""|Assert\.Skip|\[Ignore")]
    private static partial Regex Postponed();
}
