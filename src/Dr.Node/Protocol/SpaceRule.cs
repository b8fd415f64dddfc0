namespace Dr.Node.Protocol;

/// <summary>How much of a disk a backup or a restore may hold beside the files of applications. Pure.</summary>
public static class SpaceRule
{
    /// <summary>The free space that must remain: half of it, and on a node's disk enough that no pod is evicted.</summary>
    /// <remarks>On a node's disk that is fuller already, half of the rest may be used.</remarks>
    public static long FloorOf(long free, long size, bool isNodeDisk) =>
        isNodeDisk && free > EvictionLimitOf(size) ? Math.Max(free / 2, EvictionLimitOf(size)) : free / 2;

    /// <summary>The kubelet evicts pods when less than 15% of a node's disk is free.</summary>
    public static long EvictionLimitOf(long size) => size / 6;
}
