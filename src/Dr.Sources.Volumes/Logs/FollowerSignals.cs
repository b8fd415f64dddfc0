using System.Collections.Concurrent;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Lets a capture end the pause of a follower in the same process. That of another instance reads the log within a second anyway.</summary>
internal sealed class FollowerSignals
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _waiting = new();

    /// <summary>Completes at the next <see cref="Wake"/> of that log.</summary>
    public Task Next(string stream) =>
        _waiting.GetOrAdd(stream, _ => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Wake(string stream)
    {
        if (_waiting.TryRemove(stream, out var waiting))
        {
            waiting.SetResult();
        }
    }
}
