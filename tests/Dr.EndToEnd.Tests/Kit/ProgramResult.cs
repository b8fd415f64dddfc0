using System.Text.Json.Nodes;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The exit code and output of a program.</summary>
/// <param name="Command">The command line.</param>
/// <param name="ExitCode">137 if the program was killed.</param>
/// <param name="Output">Results.</param>
/// <param name="Error">Progress and errors.</param>
internal sealed record ProgramResult(string Command, int ExitCode, string Output, string Error)
{
    /// <summary>The single JSON document that <c>--json</c> prints.</summary>
    public JsonNode Json =>
        JsonNode.Parse(Output) ?? throw new InvalidOperationException($"{Command} printed no JSON: {Output}");

    public IReadOnlyList<ProgressLine> Progress =>
        [.. Error.Split('\n').Select(ProgressLine.TryParse).OfType<ProgressLine>()];

    /// <summary>The error message, with the hint below it.</summary>
    public string Complaint
    {
        get
        {
            var at = Error.IndexOf("error: ", StringComparison.Ordinal);
            return at < 0 ? "" : Error[at..];
        }
    }

    /// <summary>Asserts the exit code and returns this result. A failure shows the full output.</summary>
    public ProgramResult AssertExitCode(int code)
    {
        Assert.True(ExitCode == code, $"{Command} ended with {ExitCode}, not with {code}\n{Error}\n{Output}");
        return this;
    }

    /// <summary>
    /// Why a run failed, or what a resume would fix. Excludes progress, steps and hints, which always name every machine.
    /// </summary>
    public string Reported =>
        (string?)Json["error"]?["message"]
        ?? string.Join(
            '\n',
            Json["findings"]!
                .AsArray()
                .Where(finding => $"{finding!["hint"]}".Contains("resume", StringComparison.Ordinal))
                .Select(finding => finding!["message"])
        );

    /// <summary>Asserts the exit code, that the error contains all of these strings, and that it has a hint.</summary>
    public ProgramResult AssertError(int code, params string[] words)
    {
        AssertExitCode(code);
        Assert.All(
            words,
            word =>
                Assert.True(
                    Complaint.Contains(word, StringComparison.Ordinal),
                    $"no '{word}' from {Command}: {Complaint}"
                )
        );
        Assert.Contains("\nhint: ", Complaint, StringComparison.Ordinal);
        return this;
    }
}
