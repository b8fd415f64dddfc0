using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Freezing;

/// <summary>The cgroup of a container, in the hierarchy that has the freezer.</summary>
internal sealed record FreezerGroup(string Path)
{
    private const string Root = "/sys/fs/cgroup";

    // A node with both versions of cgroups has the freezer in version 1.
    private const string RootOfVersion1 = $"{Root}/freezer";

    public bool IsThawed => File.ReadAllText(StateFile).Trim() == Thawed;

    /// <summary>Whether all its processes have stopped, which takes a moment after <see cref="Freeze"/>.</summary>
    public bool IsFrozen =>
        IsVersion1
            ? File.ReadAllText(StateFile).Trim() == Frozen
            : File.ReadLines($"{Path}/cgroup.events").Contains("frozen 1");

    private bool IsVersion1 => Path.StartsWith($"{RootOfVersion1}/", StringComparison.Ordinal);

    private string StateFile => IsVersion1 ? $"{Path}/freezer.state" : $"{Path}/cgroup.freeze";

    private string Frozen => IsVersion1 ? "FROZEN" : "1";

    private string Thawed => IsVersion1 ? "THAWED" : "0";

    /// <summary>Finds a group by the id of its container, so that nothing else is frozen.</summary>
    public static FreezerGroup Find(string container)
    {
        var root = Directory.Exists(RootOfVersion1) ? RootOfVersion1 : Root;
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };

        // The slash follows the root if it is a link.
        var path = Directory
            .EnumerateDirectories($"{root}/", "*", options)
            .FirstOrDefault(path => IsOf(container, System.IO.Path.GetFileName(path)));
        return path is not null
            ? new FreezerGroup(path)
            : throw new RequestFailedException(FailureKind.NotFound, $"the container {container} is not running");
    }

    public void Freeze() => KernelFile.Write(StateFile, Frozen);

    public void Thaw()
    {
        try
        {
            KernelFile.Write(StateFile, Thawed);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The container is gone, or could not be frozen either. The others must still be thawed.
        }
    }

    // CRI-O's monitor has a group with the same id.
    private static bool IsOf(string container, string name) =>
        !name.Contains("conmon", StringComparison.Ordinal)
        && (
            name == container
            || name.EndsWith($"-{container}", StringComparison.Ordinal)
            || name.EndsWith($":{container}", StringComparison.Ordinal)
            || name.EndsWith($"-{container}.scope", StringComparison.Ordinal)
        );
}
