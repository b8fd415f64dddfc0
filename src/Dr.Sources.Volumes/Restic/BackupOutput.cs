using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.Pipelines;
using Dr.Runs;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Reads the output of <c>restic backup</c> as it comes. It reports the progress, and keeps the other lines.</summary>
/// <param name="advanced">Called whenever the backup shows progress.</param>
internal sealed class BackupOutput(string step, TimeProvider clock, Action<RunEvent> advanced) : ForwardStream
{
    // Apart from its status, restic prints only its summary here.
    private const int MaxKept = 1 << 20;

    // restic reads in bursts of several packs, and unchanged files count as read at once.
    private static readonly TimeSpan s_rateWindow = TimeSpan.FromMinutes(2);

    private readonly List<byte> _line = [];
    private readonly StringBuilder _kept = new();
    private readonly Queue<(long Timestamp, long Bytes)> _samples = new();
    private (long Files, long Bytes) _done;
    private long? _total;

    public override bool CanWrite => true;

    public string Kept => $"{_kept}";

    /// <summary>A listing of the volume has come this far, which also shows the total.</summary>
    public void Listed(long bytes)
    {
        _total = Math.Max(_total ?? 0, bytes);
        advanced(new RunEvent(step, RunEventKind.Progressed, "", _done.Bytes, _total));
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var value in buffer)
        {
            if (value == '\n')
            {
                Take(Encoding.UTF8.GetString([.. _line]));
                _line.Clear();
            }
            else if (_line.Count < MaxKept)
            {
                _line.Add(value);
            }
        }
    }

    private void Take(string line)
    {
        if (ResticOutput.Parse(line) is { } status && status.TextAt("message_type") == "status")
        {
            Advance(((long?)status["files_done"] ?? 0, (long?)status["bytes_done"] ?? 0));
            return;
        }

        if (_kept.Length < MaxKept)
        {
            _kept.Append(line).Append('\n');
        }
    }

    // restic also prints its status while it hangs.
    private void Advance((long Files, long Bytes) done)
    {
        if (done == _done)
        {
            return;
        }

        _done = done;
        _samples.Enqueue((clock.GetTimestamp(), done.Bytes));
        while (_samples.Count > 2 && clock.GetElapsedTime(_samples.Peek().Timestamp) > s_rateWindow)
        {
            _samples.Dequeue();
        }

        var (since, before) = _samples.Peek();
        var seconds = clock.GetElapsedTime(since).TotalSeconds;
        advanced(
            new RunEvent(step, RunEventKind.Progressed, "", done.Bytes, _total)
            {
                BytesPerSecond = seconds < 1 ? null : (long)((done.Bytes - before) / seconds),
            }
        );
    }
}
