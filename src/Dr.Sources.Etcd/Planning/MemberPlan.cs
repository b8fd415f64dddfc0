using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Members that are removed from a running cluster and added again.</summary>
/// <param name="Members">All failed members, in the order in which they are added.</param>
/// <param name="Revision">The cluster's revision at planning time.</param>
/// <param name="QuotaBytes">The other members' quota, at least 1.5 × their database.</param>
/// <param name="DbSize">The other members' database size, in bytes.</param>
public sealed record MemberPlan(IReadOnlyList<ReplacedMember> Members, long Revision, long QuotaBytes, long DbSize)
{
    /// <summary>Whether the others have keys in the v2 store, so that the new ones serve it too.</summary>
    public bool ServesV2 { get; init; }

    public ReplacedMember On(string host) => Members.Single(member => member.Host == host);
}

/// <param name="Name">The name in the inventory.</param>
/// <param name="OldId">Its ID in the member list, 16 hex digits; null if it is not listed, so there is nothing to remove.</param>
public sealed record ReplacedMember(string Name, string Host, string? OldId, EtcdToolFacts Tools);

/// <summary>The state of the running cluster, as input for planning a replacement.</summary>
/// <param name="Source">Revision, sizes and quota of its members.</param>
/// <param name="Serving">How many of the other voting members follow a leader.</param>
/// <param name="Silent">The other voting members that do not.</param>
/// <param name="Answering">Members to be replaced that still respond.</param>
/// <param name="OldIds">The IDs of the listed members to be replaced, by name.</param>
public sealed record LivingCluster(
    EtcdSourceFacts Source,
    int Serving,
    IReadOnlyList<string> Silent,
    IReadOnlyList<string> Answering,
    IReadOnlyDictionary<string, string> OldIds
)
{
    /// <summary>Ids of learners that are in the cluster already and are not to be replaced, 16 hex digits each.</summary>
    public IReadOnlyList<string> Learners { get; init; } = [];

    /// <summary>The peer URLs of the other voting members.</summary>
    public IReadOnlyList<Uri> Peers { get; init; } = [];

    public int Others => Serving + Silent.Count;

    /// <summary>The votes needed for each removal. Members to be replaced count until they are removed.</summary>
    public int Quorum => ((Others + OldIds.Count) / 2) + 1;
}
