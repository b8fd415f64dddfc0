using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.Pipelines;
using Dr.Runs;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Reads the output of <c>restic backup</c> or <c>restore</c> as it comes. It reports the progress, and keeps the other lines.</summary>
/// <param name="advanced">Called whenever it shows progress.</param>
internal sealed class ResticProgress(string step, TimeProvider clock, Action<RunEvent> advanced) : ForwardStream
{
    // Apart from its status, restic prints only its summary here.
    private const int MaxKept = 1 << 20;

    private readonly List<byte> _line = [];
    private readonly StringBuilder _kept = new();
    private readonly RecentRate _rate = new(clock);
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
            var bytes =
                ((long?)(status["bytes_done"] ?? status["bytes_restored"]) ?? 0)
                + ((long?)status["bytes_skipped"] ?? 0);
            Advance(((long?)status["files_done"] ?? 0, bytes));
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
        advanced(
            new RunEvent(step, RunEventKind.Progressed, "", done.Bytes, _total)
            {
                BytesPerSecond = _rate.Add(done.Bytes),
            }
        );
    }
}
