using Dr.Findings;

namespace Dr.Modules.Measurements;

/// <summary>All figures that a profile can ask for.</summary>
public static class Figures
{
    public static Figure Cores { get; } =
        new(
            "cores",
            "cores",
            FigureUnit.Count,
            true,
            Codes.Host.CoresFew,
            "give it more cores, or move a role to another host"
        )
        {
            IsShared = true,
        };

    // The kernel reserves some memory that it does not count in the total.
    public static Figure Memory { get; } =
        new(
            "memory",
            "memory",
            FigureUnit.Bytes,
            true,
            Codes.Host.MemorySmall,
            "add memory, or move a role to another host"
        )
        {
            IsShared = true,
            Slack = 0.1,
        };

    public static Figure FreeDisk { get; } =
        new(
            "freeDisk",
            "free disk",
            FigureUnit.Bytes,
            true,
            Codes.Host.DiskSmall,
            "free space there, or set another directory in the inventory"
        )
        {
            IsShared = true,
        };

    public static Figure FreeInodes { get; } =
        new(
            "freeInodes",
            "free inodes",
            FigureUnit.Count,
            true,
            Codes.Host.InodesFew,
            "set another directory in the inventory, or move small files elsewhere (`df -i` shows where)"
        );

    public static Figure SyncP99 { get; } =
        new(
            "fdatasyncP99",
            "fdatasync p99",
            FigureUnit.Milliseconds,
            false,
            Codes.Host.DiskSlow,
            "move the data to a faster, dedicated disk; otherwise expect slow writes and leader elections"
        );

    public static Figure SequentialWrite { get; } =
        new(
            "sequentialWrite",
            "sequential write",
            FigureUnit.BytesPerSecond,
            true,
            Codes.Host.DiskNarrow,
            "move the data to a faster disk; a restore writes the whole database at once"
        );

    public static Figure RoundTrip { get; } =
        new(
            "roundTrip",
            "round trip",
            FigureUnit.Milliseconds,
            false,
            Codes.Network.Slow,
            "place the members closer together, or raise --heartbeat-interval and --election-timeout in etcd.extraArguments"
        );

    public static Figure ClockSkew { get; } =
        new(
            "clockSkew",
            "clock skew",
            FigureUnit.Milliseconds,
            false,
            Codes.Host.ClockSkewed,
            "set up time synchronisation on the host: `systemctl enable --now chronyd`, then `chronyc makestep`; if it uses ntpd, `systemctl restart ntpd`"
        );

    public static Figure ThinPoolFree { get; } =
        new(
            "thinPoolFree",
            "free in Docker's thin pool",
            FigureUnit.Percent,
            true,
            Codes.Docker.PoolFull,
            "remove unused images there, or extend the pool: `lvextend` on its logical volume"
        );

    public static IReadOnlyList<Figure> All { get; } =
    [Cores, Memory, FreeDisk, FreeInodes, SyncP99, SequentialWrite, RoundTrip, ClockSkew, ThinPoolFree];
}
