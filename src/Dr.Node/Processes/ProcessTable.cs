using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Processes;

/// <summary>Reads what <c>/proc</c> shows of other processes.</summary>
internal static class ProcessTable
{
    private const string DeletedSuffix = " (deleted)";

    // The flags of a socket that listens, in /proc/PID/net/unix.
    private const string Listening = "00010000";

    public static ProcessesListed List(ListProcesses request)
    {
        var processes = new List<NodeProcess>();
        foreach (var folder in Directory.GetDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), out var id) && Describe(id, request.Programs) is { } process)
            {
                processes.Add(process);
            }
        }

        return new ProcessesListed(processes);
    }

    /// <exception cref="RequestFailedException">It has ended.</exception>
    public static void RequireRunning(ProcessKey process)
    {
        if (ReadStat(process.Id)?.Started != process.Started)
        {
            throw new RequestFailedException(FailureKind.ProcessEnded, "the server has ended");
        }
    }

    /// <returns>Its folder in <c>/proc</c>.</returns>
    /// <inheritdoc cref="RequireRunning"/>
    public static string FolderOf(ProcessKey process)
    {
        RequireRunning(process);
        return $"/proc/{process.Id}";
    }

    /// <param name="path">As the process sees it.</param>
    public static OpenDirectory OpenDirectoryOf(ProcessKey process, string path)
    {
        // A link in the container with an absolute target leads to the node's own files. Those are on a mount that the container lacks.
        var directory = OpenDirectory.Open($"{FolderOf(process)}/root{path}");
        var mountId = directory.MountId;
        if (MountTable.Read($"{process.Id}").Exists(mount => mount.Id == mountId))
        {
            return directory;
        }

        directory.Dispose();
        throw new RequestFailedException(FailureKind.Other, $"{path} is outside the container");
    }

    public static OpenFiles ListOpenFiles(ProcessKey process)
    {
        var folder = FolderOf(process);
        using var descriptors = OpenDirectory.Open($"{folder}/fd");
        var targets = descriptors.ReadNames().Select(name => ReadLink($"{folder}/fd/{name}")).OfType<string>().ToList();
        var sockets = new List<string>();
        foreach (var line in File.ReadLines($"{folder}/net/unix"))
        {
            // The fields are the slot, the references, the protocol, the flags, the type, the state, the inode and the path.
            if (
                line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)
                    is [_, _, _, Listening, _, _, var inode, [not '@', ..] path]
                && targets.Contains($"socket:[{inode}]")
            )
            {
                sockets.Add(path);
            }
        }

        return new OpenFiles(targets.FindAll(Path.IsPathRooted), sockets, TcpTable.ReadListening(folder, [.. targets]));
    }

    public static FileContent ReadFile(ReadProcessFile request)
    {
        var folder = FolderOf(request.Process);
        try
        {
            using var root = OpenDirectory.Open($"{folder}/root");
            using var parent = root.OpenBelow(Path.GetDirectoryName(request.Path)!);
            return new FileContent(
                parent.ReadHead(OpenDirectory.NameOf(Path.GetFileName(request.Path)), request.Count)
            );
        }
        catch (IOException)
        {
            return new FileContent([]);
        }
    }

    public static DirectorySize Measure(MeasureDirectory request, CancellationToken cancellationToken)
    {
        using var directory = OpenDirectory.Open($"{FolderOf(request.Process)}/cwd");
        var entries = new FileWalk(directory, request.Skipped).Run(cancellationToken);
        return new DirectorySize(entries.Where(entry => entry.Status.IsRegularFile).Sum(entry => entry.Status.Size));
    }

    /// <returns>Null if the link is gone, or may not be read.</returns>
    public static string? ReadLink(string path)
    {
        try
        {
            return new FileInfo(path).LinkTarget;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <returns>Null if it runs another program, is a worker of its parent, or has ended.</returns>
    private static NodeProcess? Describe(int id, IReadOnlyList<string> programs)
    {
        if (ProgramOf(id) is not { } program || !programs.Contains(Path.GetFileName(program)))
        {
            return null;
        }

        if (ReadStat(id) is not var (parent, started) || ProgramOf(parent) == program)
        {
            return null;
        }

        try
        {
            return ReadLink($"/proc/{id}/cwd") is { } directory
                ? new NodeProcess(new ProcessKey(id, started), program, directory, MountTable.Read($"{id}"))
                {
                    Title = File.ReadAllText($"/proc/{id}/cmdline").Split('\0')[0],
                    IsRoot = ProcessIdentity.Read($"/proc/{id}").User == 0,
                    AvailableMemory = ProcessMemory.ReadAvailable($"/proc/{id}"),
                }
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static string? ProgramOf(int id)
    {
        var program = ReadLink($"/proc/{id}/exe");
        return program?.EndsWith(DeletedSuffix, StringComparison.Ordinal) == true
            ? program[..^DeletedSuffix.Length]
            : program;
    }

    /// <returns>Null if it has ended.</returns>
    private static (int Parent, long Started)? ReadStat(int id)
    {
        try
        {
            // The second field is the name in parentheses, which may hold any character. The parent is field 4, and the start field 22.
            var stat = File.ReadAllText($"/proc/{id}/stat");
            var fromThird = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            var isZombie = fromThird[0] == "Z";
            return isZombie ? null : (int.Parse(fromThird[1]), long.Parse(fromThird[19]));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
