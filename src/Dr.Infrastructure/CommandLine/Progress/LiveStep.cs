using Spectre.Console;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>A running step on the screen.</summary>
internal sealed class LiveStep(ProgressTask task, string title, long? total, long started)
{
    public ProgressTask Task => task;

    public string Title => title;

    public long Started => started;

    /// <summary>Bytes; 0 if none were reported yet.</summary>
    public long Done { get; private set; }

    /// <summary>Bytes; 0 if unknown.</summary>
    public long Total { get; private set; } = total ?? 0;

    /// <summary>Null if the step does not measure it.</summary>
    public long? BytesPerSecond { get; set; }

    public void Advance(long? done, long? total)
    {
        (Done, Total) = (done ?? Done, total ?? Total);
        if (Total > 0)
        {
            task.IsIndeterminate = false;
            task.MaxValue = Math.Max(Total, Done);
        }

        task.Value = Done;
    }
}
