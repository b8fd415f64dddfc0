using System.Collections.Concurrent;
using System.Globalization;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Polls the command line of every process on this machine until it is disposed of.</summary>
internal sealed class ArgumentWatch : IDisposable
{
    // why: a new process may still exec another program; the hundreds of others are read only once in this many polls
    private const int Round = 128;

    private readonly int _pause;
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<string, bool> _seen = new();
    private readonly Thread _watching;

    /// <param name="pause">Milliseconds between polls. Polling uses CPU time that a busy machine needs for the watched programs.</param>
    public ArgumentWatch(int pause = 2)
    {
        _pause = pause;
        _watching = new Thread(Watch) { IsBackground = true };
        _watching.Start();
    }

    public string Seen => string.Join('\n', _seen.Keys);

    public void Dispose()
    {
        _ending.Cancel();
        _watching.Join();
        _ending.Dispose();
    }

    private void Watch()
    {
        HashSet<string> known = [];
        HashSet<string> last = [];
        for (var inspection = 0; !_ending.IsCancellationRequested; inspection++)
        {
            var all = Directory.EnumerateDirectories("/proc").Where(IsProcess).ToList();
            if (inspection % Round == 0)
            {
                // why the last but one: every process in that set has been polled for a whole round
                (known, last) = (last, all.ToHashSet());
                all.ForEach(See);
            }
            else
            {
                all.Where(process => !known.Contains(process)).ToList().ForEach(See);
            }

            Thread.Sleep(_pause);
        }
    }

    private void See(string process)
    {
        try
        {
            _seen.TryAdd(File.ReadAllText($"{process}/cmdline"), true);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // why: the process has just exited
        }
    }

    private static bool IsProcess(string path) =>
        int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out _);
}
