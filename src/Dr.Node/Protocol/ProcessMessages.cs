namespace Dr.Node.Protocol;

/// <summary>Identifies a process, also after its id has been used again.</summary>
/// <param name="Started">In clock ticks since the boot.</param>
public sealed record ProcessKey(int Id, long Started);

/// <summary>Lists the processes of some programs, except those whose parent runs the same program.</summary>
/// <param name="Programs">File names.</param>
public sealed record ListProcesses(IReadOnlyList<string> Programs) : NodeRequest<ProcessesListed>;

public sealed record ProcessesListed(IReadOnlyList<NodeProcess> Processes) : NodeMessage;

/// <summary>A process, with the paths that it sees.</summary>
/// <param name="Directory">Its working directory.</param>
public sealed record NodeProcess(ProcessKey Key, string Program, string Directory, IReadOnlyList<MountEntry> Mounts)
{
    /// <summary>The first word of its command line, which a server may replace with a description.</summary>
    public string Title { get; init; } = "";

    public bool IsRoot { get; init; }

    /// <summary>The bytes that it can still allocate, within the limits of its cgroups and the memory of the node.</summary>
    public long AvailableMemory { get; init; }
}

/// <summary>Reads the variables of a process, and then those of its container.</summary>
public sealed record ReadEnvironment(ProcessKey Process) : NodeRequest<ProcessEnvironment>;

/// <param name="Variables">They may hold passwords.</param>
/// <param name="Arguments">The command of its container, and then its own. They may hold passwords too.</param>
public sealed record ProcessEnvironment(IReadOnlyDictionary<string, string> Variables, IReadOnlyList<string> Arguments)
    : NodeMessage;

public sealed record ListOpenFiles(ProcessKey Process) : NodeRequest<OpenFiles>;

/// <param name="Sockets">The Unix sockets on which it listens.</param>
/// <param name="Ports">The same for TCP, the lowest first.</param>
public sealed record OpenFiles(
    IReadOnlyList<string> Files,
    IReadOnlyList<string> Sockets,
    IReadOnlyList<ListeningPort> Ports
) : NodeMessage;

/// <param name="Address">The loopback address if it listens on all.</param>
public sealed record ListeningPort(string Address, int Number);

/// <summary>Reads the start of a regular file of a process. It follows no link.</summary>
/// <param name="Path">As the process sees it.</param>
public sealed record ReadProcessFile(ProcessKey Process, string Path, int Count) : NodeRequest<FileContent>;

/// <param name="Bytes">None if the file cannot be read.</param>
public sealed record FileContent(byte[] Bytes) : NodeMessage;

/// <summary>Adds up the files below the working directory of a process.</summary>
/// <param name="Skipped">See <see cref="ListFiles"/>.</param>
public sealed record MeasureDirectory(ProcessKey Process, IReadOnlyList<string> Skipped) : NodeRequest<DirectorySize>;

public sealed record DirectorySize(long Bytes) : NodeMessage;

/// <summary>Opens the root file system of a process's container until the session ends, and lists some of it, without what is mounted there.</summary>
/// <param name="Paths">Relative to that root. None is inside another.</param>
/// <param name="Skipped">See <see cref="ListFiles"/>.</param>
/// <remarks>Fails with <see cref="FailureKind.NotInContainer"/>.</remarks>
public sealed record OpenImage(ProcessKey Process, IReadOnlyList<string> Paths, IReadOnlyList<string> Skipped)
    : NodeRequest<ImageOpened>;

/// <param name="Directory">A path on the node that leads to the root.</param>
/// <param name="Paths">Those that exist, and are neither on a mount nor behind a link.</param>
/// <param name="Mounts">Relative to the root.</param>
/// <param name="Digest">Of the names, sizes and modification times. It is the same for all containers of an image, unless they change these files.</param>
/// <param name="Cpu">Of the node, as .NET names it.</param>
public sealed record ImageOpened(
    string Directory,
    IReadOnlyList<string> Paths,
    IReadOnlyList<string> Mounts,
    string Digest,
    long Files,
    long Bytes,
    string Cpu
) : NodeMessage;

/// <summary>Runs a program, and sends its output as it comes. It is ended with the session.</summary>
public sealed record RunProgram(IReadOnlyList<string> Arguments) : NodeRequest<ProgramEnded>
{
    /// <summary>
    /// The program runs in the namespaces and the working directory of this process, as its user and without the node's variables. Null
    /// for a program of the node.
    /// </summary>
    public ProcessKey? Beside { get; init; }

    /// <summary>Beside a process that is root in a container, it runs as user 65534 instead of failing.</summary>
    public bool AcceptsOtherUser { get; init; }

    /// <summary>For a program of the node. A null value removes a variable.</summary>
    public IReadOnlyDictionary<string, string?> Variables { get; init; } = new Dictionary<string, string?>();

    /// <summary>For a program of the node.</summary>
    public string Directory { get; init; } = "/";

    /// <summary>All of its input; null if Dr sends that as a byte stream, until the session ends.</summary>
    public byte[]? Input { get; init; } = [];

    /// <summary>If memory runs out, the kernel ends this program first.</summary>
    public bool IsExpendable { get; init; }
}

/// <summary>A command that the container runtime runs in a container. Its standard output is dropped.</summary>
/// <param name="Container">As in the status of a pod: <c>RUNTIME://ID</c>.</param>
/// <param name="Timeout">After this time it gets SIGTERM, and its exit code is 124. The end of the session does not shorten it.</param>
public sealed record Hook(string Container, IReadOnlyList<string> Arguments, TimeSpan Timeout);

public sealed record RunHook(Hook Hook) : NodeRequest<ProgramEnded>;

/// <summary>The hook runs once: on <see cref="RunDeferredHook"/>, or else when the session ends.</summary>
public sealed record DeferHook(Hook Hook) : NodeRequest<Done>;

public sealed record RunDeferredHook : NodeRequest<ProgramEnded>;

public sealed record ProgramEnded(int ExitCode) : NodeMessage;
