using Dr.Testing.Servers;
using Xunit;

namespace Dr.Testing.Compatibility;

/// <summary>What the released commit promised and stored (<c>tests/released/README.md</c>).</summary>
public static class Release
{
    private static readonly string s_folder = Path.Combine(Lab.Root, "tests", "released", "e1ff0385");

    /// <summary>Its store, state directory and keys. Tests work on a copy.</summary>
    public static string Site { get; } = Path.Combine(s_folder, "site");

    /// <summary>The lines of one file of <c>interface/</c>.</summary>
    public static IReadOnlyList<string> Interface(string list)
    {
        var lines = File.ReadAllLines(Path.Combine(s_folder, "interface", $"{list}.txt"));
        Assert.NotEmpty(lines);
        return lines;
    }

    /// <summary>Fails if a line of the released list is not among the current ones.</summary>
    public static void AssertKept(string list, IEnumerable<string> current)
    {
        var lost = Interface(list).Except(current, StringComparer.Ordinal).ToList();
        Assert.True(lost.Count == 0, $"{list}: these were released and must stay:\n{string.Join('\n', lost)}");
    }
}
