using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests;

/// <summary>A call of <c>EmbeddedScript.Read</c> in the product's source.</summary>
/// <param name="Owner">The name of the type, without its namespace.</param>
/// <param name="Name">The name of the script.</param>
internal sealed partial record ScriptRead(string SourceFile, string Owner, string Name)
{
    public static IReadOnlyList<ScriptRead> All { get; } =
    [
        .. from file in Solution.SourceFiles("src")
        from Match call in Call().Matches(File.ReadAllText(file))
        select new ScriptRead(file, call.Groups["owner"].Value, call.Groups["name"].Value),
    ];

    /// <summary>A script is in the folder of the file that reads it.</summary>
    public string ScriptFile => Path.Combine(Path.GetDirectoryName(SourceFile)!, Name);

    // A call in another form matches with empty groups, so that the tests fail instead of missing it.
    [GeneratedRegex("""EmbeddedScript\s*\.Read\((\s*typeof\((?<owner>\w+)\),\s*"(?<name>[^"]+)"\s*\))?""")]
    private static partial Regex Call();
}
