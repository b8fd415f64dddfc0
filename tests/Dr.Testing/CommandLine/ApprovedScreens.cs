using System.Text.RegularExpressions;
using Dr.Testing.Servers;
using Xunit;

namespace Dr.Testing.CommandLine;

/// <summary>
/// Compares what a user sees with the files below <c>tests/screens</c>, so that a change of wording shows in a review. Times, ids and
/// figures may differ. With <c>DR_WRITE_SCREENS=1</c>, a screen that differs replaces its file.
/// </summary>
public sealed partial class ApprovedScreens(string group)
{
    private const int MaxLines = 24;
    private const int MaxColumns = 100;

    private readonly List<string> _faults = [];

    /// <summary>What keeps a text from fitting on one screen. A command to copy may be wider.</summary>
    public static IEnumerable<string> FindExcess(string screen)
    {
        var lines = screen.TrimEnd().Split('\n');
        return
        [
            .. lines.Length > MaxLines ? [$"it has {lines.Length} lines"] : Array.Empty<string>(),
            .. lines
                .Where(line => line.Length > MaxColumns && !Command().IsMatch(line))
                .Select(line => $"too wide: {line}"),
            .. lines
                .Where(line => line.Count(letter => letter == '`') % 2 == 1)
                .Select(line => $"a command is wrapped: {line}"),
        ];
    }

    /// <summary>Records a difference, and lets the test continue. <see cref="AssertApproved"/> reports all.</summary>
    public void Compare(string name, string output)
    {
        var file = Path.Combine(Lab.Root, "tests", "screens", group, $"{name}.txt");
        var screen = $"{Waiting().Replace(output, "").TrimEnd()}\n";
        _faults.AddRange(FindExcess(screen).Select(excess => $"{name}: {excess}\n{screen}"));
        var approved = File.Exists(file) ? File.ReadAllText(file) : "";
        if (WordsOf(approved) == WordsOf(screen))
        {
            return;
        }

        if (Environment.GetEnvironmentVariable("DR_WRITE_SCREENS") == "1")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, screen);
            return;
        }

        _faults.Add(
            $"{name} differs from {file}:\n{screen}hint: if that is intended, run the test with DR_WRITE_SCREENS=1"
        );
    }

    public void AssertApproved() => Assert.True(_faults.Count == 0, string.Join("\n\n", _faults));

    private static string WordsOf(string screen) =>
        Variable().Replace(Blanks().Replace(screen, " "), "#").Replace("# #", "#", StringComparison.Ordinal);

    [GeneratedRegex(@"^\s*(`[^`]*`\S*|dr-(restore|service) .*)$")]
    private static partial Regex Command();

    // Only a slow machine prints these.
    [GeneratedRegex(@"(?m)^(waiting until|still waiting|\S+Z [a-z ]+: |\S+Z \d).*\n")]
    private static partial Regex Waiting();

    [GeneratedRegex(
        @"(run-)?\d{8}T\d{6}Z-\w{6}|\d{4}-\d\d-\d\d[T ][\d:.]+(Z| \+00:00)( to \d{4}-\d\d-\d\d [\d:]+Z)?|\b\w+-[a-z0-9]{8,10}-[a-z0-9]{5}\b|\b[0-9a-f]{15,16}\b|\b[\d.]+ (s|min|[KMG]?i?B|files)\b"
    )]
    private static partial Regex Variable();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
