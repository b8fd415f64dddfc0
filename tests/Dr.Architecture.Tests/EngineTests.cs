using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Engines;

namespace Dr.Architecture.Tests;

/// <summary>Each database engine of the volumes is one folder.</summary>
public sealed partial class EngineTests
{
    private static readonly string s_volumes = Path.Combine(Solution.Root, "src", "Dr.Sources.Volumes");

    [Fact]
    public void No_code_outside_an_engines_folder_names_it_apart_from_its_registration()
    {
        var naming =
            from file in CodeFiles("src/Dr.Sources.Volumes")
            let code = Comment().Replace(File.ReadAllText(file), "")
            from engine in BuiltInEngines.Catalog.All
            let folder = Path.Combine(s_volumes, "Engines", engine.GetType().Namespace!.Split('.')[^1])
            // A name begins a word, or a part of an identifier. The prefix also finds "postgres".
            let prefix = engine.Name.Replace("PostgreSQL", "Postgre")
            where Regex.IsMatch(code, $"(?:(?<![A-Za-z])|(?=[A-Z]))(?i:{prefix})")
            where Path.GetDirectoryName(file) != folder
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
