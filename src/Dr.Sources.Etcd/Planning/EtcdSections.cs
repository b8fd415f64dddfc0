using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>What etcd adds to plans and reports.</summary>
public static class EtcdSections
{
    extension(RestorePlan plan)
    {
        public EtcdRestorePlan? Etcd
        {
            get => plan.Section<EtcdRestorePlan>("etcd");
            set => plan.SetSection("etcd", value);
        }

        public EtcdRestorePlan RequiredEtcd => plan.Required<EtcdRestorePlan>("etcd");

        /// <summary>The members to replace. A replacement restores no data.</summary>
        public MemberPlan? Member
        {
            get => plan.Section<MemberPlan>("member");
            set => plan.SetSection("member", value);
        }

        public MemberPlan RequiredMember => plan.Required<MemberPlan>("member");

        /// <summary>For each member that the run starts. Null for static pods, in a sandbox, and in a plan of an earlier release.</summary>
        public IReadOnlyList<MemberSetup>? MemberSetups
        {
            get => plan.Section<IReadOnlyList<MemberSetup>>("memberSetups");
            set => plan.SetSection("memberSetups", value);
        }

        /// <summary>Whether the snapshot was taken from a surviving member for this run. No other file source records the old members.</summary>
        public bool IsFromSurvivors => plan.Origin.File is not null && plan.Etcd is { Source.Members.Count: > 0 };
    }

    extension(RestoreReport report)
    {
        public EtcdObservation? Etcd
        {
            get => report.Section<EtcdObservation>("etcd");
            set => report.SetSection("etcd", value);
        }
    }

    extension(PreflightReport report)
    {
        public IReadOnlyList<MeasuredHost> Hosts
        {
            get => report.Section<IReadOnlyList<MeasuredHost>>("hosts") ?? [];
            set => report.SetSection("hosts", value);
        }
    }
}
