using System.Text.Json.Nodes;

namespace Dr.Testing.CommandLine;

/// <summary>The result of one program run: exit code, stdout and stderr.</summary>
public sealed record ProgramRun(int ExitCode, string Out, string Error)
{
    /// <summary>Stdout parsed as a single JSON document.</summary>
    public JsonNode Json => JsonNode.Parse(Out)!;

    public override string ToString() => $"exit {ExitCode}\n--- out\n{Out}\n--- error\n{Error}";
}
