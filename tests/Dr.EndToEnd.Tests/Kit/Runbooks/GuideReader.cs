using System.Text.RegularExpressions;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>A user who types the commands of guides, with the values of the test in place of their examples.</summary>
/// <param name="type">Runs one block, and returns its exit code and all its output.</param>
internal sealed partial class GuideReader(Func<RunbookStep, Task<(int Code, string Output)>> type)
{
    public GuideReader(PageShell shell)
        : this(step => shell.TypeAsync(step, TestContext.Current.CancellationToken)) { }

    /// <summary>From the text of a guide to the text that is typed.</summary>
    public Dictionary<string, string> Examples { get; } = [];

    /// <param name="name">A guide, <c>getting-started</c> or <c>README</c>.</param>
    public Guide Open(string name) =>
        new(
            this,
            Path.Combine(
                Lab.Root,
                name switch
                {
                    "README" => "",
                    "getting-started" => "docs",
                    _ => "docs/guides",
                },
                $"{name}.md"
            )
        );

    /// <summary>Replaces the examples in one pass, the longest first.</summary>
    public string Fill(string text) =>
        Examples.Count == 0
            ? text
            : Regex.Replace(
                text,
                string.Join('|', Examples.Keys.OrderByDescending(example => example.Length).Select(Regex.Escape)),
                match => Examples[match.Value]
            );

    /// <summary>There is no terminal, so a command that would ask gets <c>--yes</c>.</summary>
    public Task<(int Code, string Output)> TypeAsync(RunbookStep step) =>
        type(step with { Script = Asking().Replace(Fill(step.Script), "$0 --yes") });

    /// <summary>Runs a command that a guide describes in words. It must succeed.</summary>
    public async Task<string> RunAsync(string script)
    {
        var (code, output) = await type(new RunbookStep(0, "", "", script, [], 0));
        Assert.True(code == 0, $"ended with {code}\n$ {script}\n{output}");
        return output.Trim();
    }

    public Task WriteAsync(string path, string text) =>
        RunAsync($"(umask 077; cat >{path}) <<'END-OF-FILE'\n{text}\nEND-OF-FILE");

    [GeneratedRegex(
        @"\b(dr-restore (run|restore|rollback|replace|drill)|dr-service init (--discover|--kit \S+))\b(?!.*--yes)"
    )]
    private static partial Regex Asking();
}
