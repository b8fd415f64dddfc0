using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Planning;

/// <summary>How large the restored members may grow. Pure.</summary>
/// <remarks>A member whose quota is smaller than its database raises NOSPACE at its first write and serves reads only.</remarks>
public static class QuotaRule
{
    /// <summary>What etcd uses when none is set.</summary>
    public const long EtcdDefault = 2L << 30;

    /// <summary>The quota that leaves a database of this size enough space to grow.</summary>
    public static long Needed(long size) => size + (size / 2);

    /// <summary>The minimum quota of a restored member: max(source quota, 1.5 × database).</summary>
    public static (long Bytes, string Why) Least(EtcdSourceFacts source)
    {
        var roomy = Needed(source.LargestSize);
        var had = source.QuotaBytes is > 0 and var recorded ? recorded : EtcdDefault;
        return roomy > had
            ? (
                roomy,
                $"1.5 × the database of {HumanText.Capacity(source.LargestSize)}, which is more than the source's quota of {HumanText.Capacity(had)}"
            )
            : (
                had,
                source.QuotaBytes is > 0
                    ? "the source cluster's own quota"
                    : "etcd's default; the source's is not recorded"
            );
    }

    /// <exception cref="DrException">The inventory asks for less than the file needs.</exception>
    public static (long Bytes, string Why) Decide(EtcdSourceFacts source, long? asked)
    {
        var (least, why) = Least(source);
        return asked switch
        {
            null => (least, why),
            { } bytes when bytes >= least => (
                bytes,
                $"etcd.quotaBytes of the inventory; at least {HumanText.Capacity(least)} is needed"
            ),
            { } bytes => throw new DrException(
                ErrorCode.Usage,
                $"cannot restore with a quota of {HumanText.Capacity(bytes)}: at least {HumanText.Capacity(least)} is needed ({why})",
                "raise etcd.quotaBytes in the inventory, or leave it out"
            ),
        };
    }
}
