using System.Diagnostics;
using Dr.Node.Protocol;

namespace Dr.Node.Freezing;

/// <summary>Containers that the cgroup freezer has stopped, under a <see cref="ThawGuard"/>.</summary>
internal sealed class ContainerFreeze : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_guardEnding = TimeSpan.FromSeconds(5);

    private readonly List<FreezerGroup> _groups;
    private readonly FreezeRecord _record;
    private readonly Process _guard;

    /// <summary>Finds the containers and starts the guard. Freezes nothing yet.</summary>
    public ContainerFreeze(FreezeContainers request)
    {
        _groups = [.. request.Ids.Select(FindThawed)];
        _record = new FreezeRecord(request.Owner, _groups);
        string[] arguments =
        [
            ThawGuard.Command,
            $"{(long)request.Limit.TotalMilliseconds}",
            _record.Path,
            .. _groups.Select(group => group.Path),
        ];

        // The file of the program may have been replaced since this process started.
        var start = new ProcessStartInfo($"/proc/{Environment.ProcessId}/exe", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _guard = Process.Start(start)!;
    }

    public void Freeze(CancellationToken cancellationToken)
    {
        if (_guard.StandardOutput.BaseStream.ReadByte() < 0)
        {
            throw new RequestFailedException(FailureKind.Other, "the process that thaws the containers did not start");
        }

        foreach (var group in _groups)
        {
            cancellationToken.ThrowIfCancellationRequested();
            group.Freeze();
        }

        while (!_guard.HasExited && !_groups.TrueForAll(group => group.IsFrozen))
        {
            cancellationToken.ThrowIfCancellationRequested();
            _guard.WaitForExit(s_interval);
        }

        // Without the guard, the freeze would have no time limit.
        if (_guard.HasExited)
        {
            throw new RequestFailedException(FailureKind.Thawed, "the containers did not freeze within the pause");
        }
    }

    /// <returns>Whether the containers were frozen until now.</returns>
    public bool Thaw()
    {
        using var record = _record;
        _guard.StandardInput.BaseStream.Dispose();
        if (_guard.WaitForExit(s_guardEnding) && _guard.ExitCode == ThawGuard.ThawedOnRequest)
        {
            return true;
        }

        // The guard may have been killed, or may have ended before the last group was frozen.
        _groups.ForEach(group => group.Thaw());
        return false;
    }

    public void Dispose() => Thaw();

    private static FreezerGroup FindThawed(string container)
    {
        var group = FreezerGroup.Find(container);
        return group.IsThawed
            ? group
            : throw new RequestFailedException(FailureKind.Other, $"the container {container} is already frozen");
    }
}
