namespace Dr.Node.Protocol;

/// <summary>Shows that the session still has all that it held.</summary>
public sealed record Ping : NodeRequest<Done>;

/// <summary>Later requests and their programs give way to other processes, for the CPU, the disks and the memory.</summary>
public sealed record LowerPriority : NodeRequest<Done>;

/// <summary>Creates a private directory, which is removed when the session ends, and removes abandoned scratch directories beside it.</summary>
/// <param name="Prefix">Its path, to which the id of the process is added.</param>
public sealed record CreateWorkDirectory(string Prefix) : NodeRequest<WorkDirectory>;

public sealed record WorkDirectory(string Path) : NodeMessage;

/// <summary>
/// Allows the session to use half of the free space of a directory. If that is too little now or later, the session ends with
/// <see cref="FailureKind.NoSpace"/>.
/// </summary>
/// <param name="Process">Whose path <paramref name="Directory"/> is; null for the node's.</param>
/// <param name="Needed">The bytes that the session is expected to use.</param>
public sealed record ReserveSpace(ProcessKey? Process, string Directory, long Needed) : NodeRequest<SpaceReserved>
{
    /// <summary>The kubelet may watch this disk, and evict pods if it runs low.</summary>
    public bool IsNodeDisk { get; init; } = true;

    /// <summary>The most that it may use of a pod's temporary space; null for any other directory. Memory is never used.</summary>
    public long? Limit { get; init; }

    /// <summary>
    /// For a directory of the node: the scratch directory is created for the user of this process, and mounted under its name in this
    /// directory of the container. The request waits until no other session has such a mount.
    /// </summary>
    public ContainerDirectory? MountedIn { get; init; }
}

/// <param name="Path">As the process sees it.</param>
public sealed record ContainerDirectory(ProcessKey Process, string Path);

/// <summary>Finds how much a reservation could use after other sessions have ended. It changes nothing, and does not wait.</summary>
public sealed record MeasureSpace(ReserveSpace Space) : NodeRequest<UsableSpace>;

public sealed record UsableSpace(long Bytes) : NodeMessage;

/// <param name="Directory">A path on the node that leads to the parent of the scratch directory while the session lasts.</param>
/// <param name="Scratch">Its name. It does not exist yet unless it is mounted, and is removed when the session ends.</param>
public sealed record SpaceReserved(string Directory, string Scratch) : NodeMessage
{
    /// <summary>Begins the names of scratch directories.</summary>
    public const string ScratchPrefix = ".dr-copy-";
}

/// <summary>Freezes containers until <see cref="ThawContainers"/>, the time limit or the end of the session.</summary>
/// <param name="Ids">Without the name of the runtime.</param>
/// <param name="Owner">The namespace of their pods.</param>
public sealed record FreezeContainers(IReadOnlyList<string> Ids, TimeSpan Limit, string Owner) : NodeRequest<Done>;

/// <summary>Each session begins by ending the freezes that killed sessions have left. This returns those of one owner, once.</summary>
public sealed record TakeAbandonedFreezes(string Owner) : NodeRequest<AbandonedFreezes>;

/// <param name="Times">When each began.</param>
public sealed record AbandonedFreezes(IReadOnlyList<DateTimeOffset> Times) : NodeMessage;

/// <summary>Fails with <see cref="FailureKind.Thawed"/> if they were thawed earlier.</summary>
public sealed record ThawContainers : NodeRequest<Done>;

public sealed record Done : NodeMessage;

/// <summary>The reply to a request that has failed, or the last message of a session that the node has ended.</summary>
/// <param name="Reason">It may name files.</param>
public sealed record Failure(FailureKind Kind, string Reason) : NodeMessage;

public enum FailureKind
{
    Other,
    NotFound,
    NotMounted,
    AccessDenied,
    NoSpace,
    Locked,
    ProcessEnded,
    NotInContainer,

    /// <summary>The time limit of a freeze is over.</summary>
    Thawed,

    /// <summary>A program would run in a container with the privileges of the node's root.</summary>
    RootInContainer,

    /// <summary>The node did not reply in time. Only Dr reports this.</summary>
    NoReply,
}
