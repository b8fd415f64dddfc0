namespace Dr.Node.Linux;

/// <summary>A system call on a mount that hangs may never return, so such work runs on threads that do not keep the process alive.</summary>
internal static class Background
{
    public static Thread Start(Action work)
    {
        var thread = new Thread(work.Invoke) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
