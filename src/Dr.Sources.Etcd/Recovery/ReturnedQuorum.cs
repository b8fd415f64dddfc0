using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Prevents a cluster that has regained quorum from being rolled back to a survivor's snapshot.</summary>
internal static class ReturnedQuorum
{
    /// <exception cref="DrException">The cluster is serving again.</exception>
    public static async Task RefuseAsync(RestorePlan plan, TimeProvider clock, CancellationToken cancellationToken)
    {
        var etcd = plan.Inventory.RequiredEtcd;
        var source = plan.RequiredEtcd.Source;
        var endpoints = etcd
            .Members.Select(member => member.ClientUrl)
            .Union(etcd.OldEndpoints ?? [])
            .Union(source.Members.SelectMany(member => member.ClientUrls));
        var answers = await EtcdConnections.FindStatusesAsync(endpoints, etcd, clock, cancellationToken);
        if (answers.OfType<StatusResponse>().Any(status => Serves(status, source)))
        {
            throw new DrException(
                ErrorCode.Failed,
                "the cluster has a quorum again and was left unchanged: writes made since the survivors' snapshot would be lost",
                // The run appends the resume command, so the option that needs a resume comes last.
                $"abandon this run: remove {HostSteps.ClaimFile(plan.Inventory.Host(etcd.Members[0].Host))} on every host, `systemctl enable --now` the "
                    + "services that it stopped, and run `dr-restore replace MEMBER … --inventory FILE` if members are still dead; "
                    + "to roll back anyway, stop etcd on all members"
            );
        }
    }

    // Without quorum no voter has a leader, but a learner reports the dead leader forever. A different cluster ID means an unrelated cluster
    // at an old address, or this run's restored data started by another tool. A lower revision means that another tool started a new
    // cluster on disks that this run had emptied.
    private static bool Serves(StatusResponse status, EtcdSourceFacts source) =>
        status is { Leader: not 0, IsLearner: false }
        && $"{status.Header.ClusterId:x16}" == source.ClusterId
        && status.Header.Revision >= source.Revision;
}
