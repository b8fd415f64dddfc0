namespace Dr.Recovery;

/// <summary>The situation of a restore. Code asks one of its questions, and does not compare kinds.</summary>
public sealed record RestoreKind
{
    private RestoreKind() { }

    /// <summary><c>run</c> or <c>replace</c> onto empty machines, or into running servers.</summary>
    public static RestoreKind Rebuild { get; } = new();

    public static RestoreKind InPlace { get; } = new() { StopsOldCluster = true };

    public static RestoreKind Rehearsal { get; } = new() { IsIsolated = true };

    /// <summary><c>restore</c>.</summary>
    public static RestoreKind Items { get; } = new() { ExplainsOmissions = false };

    public static RestoreKind Proof { get; } = new() { IsSandboxed = true };

    /// <summary>
    /// The old cluster is on the same machines: its members are stopped and their data is moved aside. Otherwise a machine that holds
    /// data, or an old member that answers, is refused.
    /// </summary>
    public bool StopsOldCluster { get; private init; }

    /// <summary>The real cluster is running and must not be touched: no machine of the plan may reach it, and its members may answer.</summary>
    public bool IsIsolated { get; private init; }

    /// <summary>Whether the plan says why other parts are left out.</summary>
    public bool ExplainsOmissions { get; private init; } = true;

    /// <summary>The servers are on this machine, and the run is deleted with them, so it cannot be resumed.</summary>
    public bool IsSandboxed { get; private init; }

    /// <summary>From the options. A second rehearsal on the same machines has both.</summary>
    public static RestoreKind Of(bool inPlace, bool rehearsal) =>
        new() { StopsOldCluster = inPlace, IsIsolated = rehearsal };
}
