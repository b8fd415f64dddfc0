namespace Dr.Node.Linux;

/// <summary>Lets production go first. A node that refuses a change keeps its default.</summary>
/// <remarks>The nice value applies only within a control group, and the I/O priority needs a scheduler such as BFQ.</remarks>
internal static class Priority
{
    private const int Nice = 10;

    // Arguments of ioprio_set(2): the calling thread, and the lowest level of the best-effort class.
    private const int OfThread = 1;
    private const int LowestBestEffort = (2 << 13) | 7;

    /// <summary>For the calling thread, and the programs that it starts.</summary>
    public static void Lower()
    {
        var setDiskPriority = Libc.IsArm64 ? 30 : 251;
        _ = Libc.SetPriority(0, 0, Nice);
        _ = Libc.Call(setDiskPriority, OfThread, 0, LowestBestEffort);
        MakeExpendable(Environment.ProcessId);
    }

    /// <summary>If memory runs out, the kernel ends this process first.</summary>
    public static void MakeExpendable(int process)
    {
        try
        {
            KernelFile.Write($"/proc/{process}/oom_score_adj", "1000");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or /proc is read-only.
        }
    }
}
