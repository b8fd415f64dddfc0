using System.Diagnostics;
using System.Globalization;
using Dr.Testing.CommandLine;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>One bash for the commands of a page. Within a block it stops at the first command that fails.</summary>
internal sealed class PageShell : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("page");
    private readonly Process _bash;
    private int _blocks;

    public PageShell(string folder, IReadOnlyDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo("bash", ["--noprofile", "--norc"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = folder,
            Environment = { ["COLUMNS"] = FullOutput.Unwrapped },
        };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        _bash = Process.Start(start) ?? throw new InvalidOperationException("bash did not start");
        // why: the test receives these replies even if a block redirects its own output
        _bash.StandardInput.WriteLine("exec 9>&1; trap 'echo $? >&9' EXIT");
        _bash.StandardInput.WriteLine("set -o pipefail");
    }

    /// <summary>Returns the exit code and all output, including errors and progress.</summary>
    public async Task<(int Code, string Output)> TypeAsync(RunbookStep step, CancellationToken cancellationToken)
    {
        var block = _folder.File(string.Create(CultureInfo.InvariantCulture, $"{++_blocks}"));
        await File.WriteAllTextAsync(block, step.Script + "\n", cancellationToken);
        // why: a failure that the page expects must not end the shell; any other failure does, and the trap reports its code
        var strict = step.ExitCode == 0 ? "set -e" : "set +e";
        await _bash.StandardInput.WriteLineAsync(
            $"{strict}; source '{block}' >'{block}.out' 2>&1 </dev/null; echo $? >&9"
        );
        await _bash.StandardInput.FlushAsync(cancellationToken);
        var answer =
            await _bash.StandardOutput.ReadLineAsync(cancellationToken)
            ?? throw new InvalidOperationException("bash ended without a word");
        return (
            int.Parse(answer, CultureInfo.InvariantCulture),
            await File.ReadAllTextAsync($"{block}.out", cancellationToken)
        );
    }

    public void Dispose()
    {
        if (!_bash.HasExited)
        {
            _bash.Kill(entireProcessTree: true);
        }

        _bash.Dispose();
        _folder.Dispose();
    }
}
