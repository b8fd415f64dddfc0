using System.Globalization;
using Dr.Infrastructure.Wording;
using Dr.Node.Protocol;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The size and the free space of a file system. Pure.</summary>
/// <param name="FreeInodes"><see cref="Unlimited"/> if it does not count them.</param>
internal sealed record DiskSpace(string Device, long Size, long Free, long FreeInodes)
{
    /// <summary>Each file wastes a part of its last block. The block size that NFS reports is that of a transfer.</summary>
    public const int BytesPerFile = 4096;

    private const long Unlimited = 1L << 60;

    /// <summary>The volume is a directory of its node, so its disk may be the kubelet's.</summary>
    public bool IsNodeDisk { get; init; }

    /// <summary>It is known to be the kubelet's.</summary>
    public bool HasKubelet { get; init; }

    /// <inheritdoc cref="SpaceRule.FloorOf"/>
    public long Floor => Size == Unlimited ? 0 : SpaceRule.FloorOf(Math.Max(0, Free), Size, IsNodeDisk);

    /// <summary>What Dr may hold beside the files of applications.</summary>
    public long Usable => Math.Max(0, Free - Floor);

    /// <param name="fields">The device, and what <c>stat -f</c> prints for <c>%S %b %a %c %d</c>.</param>
    /// <remarks>A file system without a limit reports a total of 0, a free count of -1, or numbers too large for a long.</remarks>
    public static DiskSpace Parse(string[] fields)
    {
        var numbers = Array.ConvertAll(fields, field => decimal.Parse(field, CultureInfo.InvariantCulture));
        var size = numbers[1] * numbers[2];
        var isLimited = size is > 0 and < Unlimited;
        return new(
            fields[0],
            isLimited ? (long)size : Unlimited,
            isLimited ? (long)(numbers[1] * numbers[3]) : Unlimited,
            numbers[4] > 0 && numbers[5] is >= 0 and < Unlimited ? (long)numbers[5] : Unlimited
        );
    }

    /// <summary>Why files that stay do not fit; null if they do.</summary>
    public string? FindShortage(long bytes, long files)
    {
        var needed = bytes + (files * BytesPerFile / 2);
        if (needed > Free)
        {
            return $"has {HumanText.Size(Free)} free, and needs {HumanText.Size(needed)}";
        }

        return files > FreeInodes ? $"has {FreeInodes} free inodes, and needs {files}" : null;
    }
}
