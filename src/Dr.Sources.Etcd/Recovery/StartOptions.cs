using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>What a plan has decided about the start of one member, whether it restores a cluster or replaces members.</summary>
/// <param name="NeededBytes">A site's own quota is kept if it is at least this.</param>
/// <param name="Setup">Null for a static pod, and in a plan of an earlier release.</param>
internal sealed record StartOptions(
    EtcdToolFacts Tools,
    long QuotaBytes,
    long NeededBytes,
    bool ServesV2,
    MemberSetup? Setup
)
{
    public string Server => Tools.Server;

    public bool ClientCertAuth => Setup?.ClientCertAuth ?? true;

    public static StartOptions Of(RestorePlan plan, EtcdMemberEntry member)
    {
        var setup = plan.MemberSetups?.FirstOrDefault(setup => setup.Member == member.Name);
        return plan.Member is { } replacement
            ? new(
                replacement.On(member.Host).Tools,
                replacement.QuotaBytes,
                QuotaRule.Needed(replacement.DbSize),
                replacement.ServesV2,
                setup
            )
            : new(
                plan.RequiredEtcd.Tools[member.Host],
                plan.RequiredEtcd.QuotaBytes,
                QuotaRule.Needed(plan.RequiredEtcd.Source.LargestSize),
                plan.RequiredEtcd.ServesV2,
                setup
            );
    }
}
