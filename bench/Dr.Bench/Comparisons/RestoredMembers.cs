using System.Diagnostics;
using Dr.Bench.Measuring;

namespace Dr.Bench.Comparisons;

/// <summary>The members that a restore leaves running under one folder, identified by their PID files.</summary>
internal sealed class RestoredMembers(string folder)
{
    public IReadOnlyList<int> Running() =>
        Directory.Exists(folder)
            ?
            [
                .. Directory
                    .EnumerateFiles(folder, "*", SearchOption.AllDirectories)
                    .Where(file => Path.GetExtension(file) is ".pid" or ".process")
                    .Select(file => int.Parse(File.ReadAllText(file).Split(' ', '\n')[0]))
                    .Where(IsOurs),
            ]
            : [];

    public double CpuSeconds() => Running().Sum(ProcStat.CpuSeconds);

    /// <summary>Kills the members, waits for them to exit, and empties the folder.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        foreach (var pid in Running())
        {
            using var process = Process.GetProcessById(pid);
            process.Kill();
            await process.WaitForExitAsync(cancellationToken);
        }

        BenchEnvironment.Empty(folder);
    }

    // The PID may have been reused since the file was written.
    private bool IsOurs(int pid) =>
        File.Exists($"/proc/{pid}/cmdline")
        && File.ReadAllText($"/proc/{pid}/cmdline").Contains(folder, StringComparison.Ordinal);
}
