using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Dr.Histories;

/// <summary>Runs commands with the functions of site.sh, and keeps the list that a failure prints.</summary>
internal sealed class Shell(TextWriter log)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    public List<string> Commands { get; } = [];

    /// <summary>Runs a command that must succeed.</summary>
    public void Run(string command) => Try(command).Require();

    /// <summary>Reads with a stock client. It is not part of the list.</summary>
    public static string Read(string command) => Execute(command, null).Require().Output.Trim();

    /// <param name="killAfter">When to send SIGKILL, if it still runs.</param>
    public CommandResult Try(string command, TimeSpan? killAfter = null)
    {
        var result = Execute(command, killAfter);
        var killed = result.WasKilled
            ? $"killed after {killAfter!.Value.TotalSeconds:F1} s"
            : $"exit {result.ExitCode}";
        lock (Commands)
        {
            Commands.Add(
                $"{command}  # {result.Period.From:HH:mm:ss.f}, {result.Period.Length.TotalSeconds:F1} s, {killed}"
            );
            log.WriteLine($"$ {Commands[^1]}\n{result.Error}{result.Output}");
        }

        return result;
    }

    private static CommandResult Execute(string command, TimeSpan? killAfter)
    {
        // Files instead of pipes, which a server that the command starts would keep open.
        var file = $"/mnt/output-{Guid.NewGuid():N}";
        var script =
            $"exec >{file}.out 2>{file}.err </dev/null; . \"$0\"; {(command.StartsWith("dr-", StringComparison.Ordinal) ? "exec " : "")}{command}";
        var from = DateTimeOffset.UtcNow;
        using var process = Process.Start(
            new ProcessStartInfo("bash", ["-c", script, Path.Combine(AppContext.BaseDirectory, "site.sh")])
            {
                WorkingDirectory = "/mnt",
            }
        )!;
        var hasEnded = process.WaitForExit(killAfter ?? s_timeout);
        if (!hasEnded)
        {
            process.Kill();
            process.WaitForExit();
        }

        return hasEnded || killAfter is not null
            ? new CommandResult(
                command,
                process.ExitCode,
                !hasEnded,
                Take($"{file}.out"),
                Take($"{file}.err"),
                new Period(from, DateTimeOffset.UtcNow)
            )
            : throw new HistoryException($"`{command}` did not end within {s_timeout}:\n{Take($"{file}.err")}");
    }

    private static string Take(string file)
    {
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        File.Delete(file);
        return text;
    }
}

internal sealed record CommandResult(
    string Command,
    int ExitCode,
    bool WasKilled,
    string Output,
    string Error,
    Period Period
)
{
    /// <summary>Completed, with or without warnings.</summary>
    public bool IsCompleted => ExitCode is 0 or 3;

    public JsonNode? Json => Output.StartsWith('{') && !WasKilled ? JsonNode.Parse(Output) : null;

    public CommandResult Require() => ExitCode == 0 ? this : throw new HistoryException($"the site failed: {this}");

    public override string ToString() =>
        $"`{Command}` exits {ExitCode}: {string.Join('\n', Error.Split('\n').TakeLast(6))}";
}
