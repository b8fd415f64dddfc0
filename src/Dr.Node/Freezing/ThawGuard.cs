using Dr.Node.Linux;

namespace Dr.Node.Freezing;

/// <summary>
/// A second process of dr-node, which thaws the groups when its input ends or its time is over. The kernel ends that input however the
/// first process ends, so the groups are also thawed after a SIGKILL.
/// </summary>
internal static class ThawGuard
{
    public const string Command = "thaw";

    /// <summary>The exit code if it has thawed the groups because its input ended.</summary>
    public const int ThawedOnRequest = 0;

    private const int ThawedEarly = 1;

    /// <param name="record">The path of its <see cref="FreezeRecord"/>.</param>
    public static int Run(TimeSpan limit, string record, IEnumerable<string> paths)
    {
        // Dr kills the process group of a session that does not end.
        _ = Libc.StartSession();
        var ended = new TaskCompletionSource<int>();
        using var signals = new EndSignals(() => ended.TrySetResult(ThawedEarly));
        Background.Start(() =>
        {
            StandardStreams.Input.CopyTo(Stream.Null);
            ended.TrySetResult(ThawedOnRequest);
        });

        // This byte lets the first process freeze the groups.
        StandardStreams.Output.WriteByte(0);
        var exitCode = ended.Task.Wait(limit) ? ended.Task.Result : ThawedEarly;
        foreach (var path in paths)
        {
            new FreezerGroup(path).Thaw();
        }

        // Otherwise the first process may still be freezing groups.
        if (exitCode == ThawedOnRequest)
        {
            File.Delete(record);
        }

        return exitCode;
    }
}
