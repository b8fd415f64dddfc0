using System.Text;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>What a script has found in a database. Its lines are <c>has TRAIT NAME</c>, with the name in hex, and <c>checked TRAIT</c>. Pure.</summary>
internal sealed class FoundTraits(string output)
{
    private readonly List<string[]> _lines = [.. output.Split('\n').Select(line => line.Split(' '))];

    public static FoundTraits None { get; } = new("");

    public IReadOnlyList<DatabaseTrait> All =>
        [.. Enum.GetValues<DatabaseTrait>().Where(trait => NamesOf(trait).Any())];

    /// <summary>Whether <see cref="NamesOf"/> has all of them.</summary>
    public bool IsChecked(DatabaseTrait trait) =>
        _lines.Exists(words => words is ["checked", var name] && name == $"{trait}");

    public IEnumerable<string> NamesOf(DatabaseTrait trait) =>
        from words in _lines
        where words is ["has", _, _] && words[1] == $"{trait}"
        where words[2].Length % 2 == 0 && words[2].All(char.IsAsciiHexDigit)
        select Encoding.UTF8.GetString(Convert.FromHexString(words[2])).ReplaceLineEndings(" ");
}
