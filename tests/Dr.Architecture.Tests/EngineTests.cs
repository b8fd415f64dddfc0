using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Engines;

namespace Dr.Architecture.Tests;

/// <summary>Each database engine of the volumes is one folder.</summary>
public sealed partial class EngineTests
{
    private static readonly string s_volumes = Path.Combine(Solution.Root, "src", "Dr.Sources.Volumes");

    [Fact]
    public void Shared_code_names_no_engine_apart_from_their_registration()
    {
        var naming =
            from file in CodeFiles("src/Dr.Sources.Volumes")
            where Path.GetRelativePath(s_volumes, file).Split('/') is not ["Engines", _, _, ..]
            let code = Comment().Replace(File.ReadAllText(file), "")
            from engine in BuiltInEngines.Catalog.All
            // A name begins a word, or a part of an identifier. The prefix also finds "postgres".
            let prefix = engine.Name.Replace("PostgreSQL", "Postgre")
            where Regex.IsMatch(code, $"(?:(?<![A-Za-z])|(?=[A-Z]))(?i:{prefix})")
            select Path.GetRelativePath(s_volumes, file);

        Assert.Equal(["Engines/BuiltInEngines.cs"], naming.Distinct());
    }

    [Fact]
    public void The_work_on_volumes_needs_no_interpreter_but_the_shell() =>
        Assert.DoesNotContain(
            CodeFiles("src/Dr.Sources.Volumes", "src/Dr.Node", "src/Dr.Modules/Nodes"),
            file => Interpreter().IsMatch(File.ReadAllText(file))
        );

    private static IEnumerable<string> CodeFiles(params string[] folders) =>
        Solution.SourceFiles(folders).Concat(folders.SelectMany(folder => Solution.ScriptFiles(folder)));

    [GeneratedRegex(@"^\s*(//|# ).*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\b([gm]?awk|perl|python\d?)\b")]
    private static partial Regex Interpreter();
}
