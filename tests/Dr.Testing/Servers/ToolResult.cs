using System.Text;

namespace Dr.Testing.Servers;

/// <summary>The exit code and output of a stock tool.</summary>
public sealed record ToolResult(string Command, int ExitCode, byte[] OutputBytes, string Error)
{
    public string Output => Encoding.UTF8.GetString(OutputBytes);

    /// <summary>Returns this result if the tool succeeded; otherwise throws with the tool's output.</summary>
    public ToolResult Succeeded() =>
        ExitCode == 0
            ? this
            : throw new InvalidOperationException($"{Command} exited with {ExitCode}: {Error.Trim()} {Output.Trim()}");
}
