using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Reads the processes of the started members, and compares them with what the members were.</summary>
internal static class SettingsCheck
{
    /// <returns>Null if the plan compares no member.</returns>
    public static async Task<IReadOnlyList<MemberComparison>?> RunAsync(
        RestorePlan plan,
        IReadOnlyList<RestoredMember> healthy,
        HostSet hosts,
        CancellationToken cancellationToken
    )
    {
        var compared = await Task.WhenAll(
            from setup in plan.MemberSetups ?? []
            where setup.Planned is not null
            let member = plan.Inventory.RequiredEtcd.Required(setup.Member)
            select healthy.Any(running => running.Entry.Name == member.Name)
                ? ReadAsync(plan, member, setup, hosts[member.Host], cancellationToken)
                : Task.FromResult(new MemberComparison(member.Name, [], "the member is not healthy"))
        );
        return compared.Length == 0 ? null : compared;
    }

    public static MemberComparison Compare(
        RestorePlan plan,
        EtcdMemberEntry member,
        MemberSetup setup,
        MemberService service
    ) =>
        SettingsComparison.Compare(
            setup,
            SettingsComparison.Profile(
                service,
                member.ClientUrl,
                member.PeerUrl,
                StartOptions.Of(plan, member).Tools.Version
            )
        );

    private static async Task<MemberComparison> ReadAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        MemberSetup setup,
        IHost host,
        CancellationToken cancellationToken
    )
    {
        // On a local host, Dr itself has started the process with the planned command.
        if (!MemberLaunch.IsUnit(plan.Inventory, member))
        {
            return setup.Planned!;
        }

        try
        {
            var services = (await EtcdProcess.ListAsync(host, cancellationToken)).Select(process => process.Service);
            return services.FirstOrDefault(service => service.Get("data-dir") == member.DataDirectory) is { } running
                ? Compare(plan, member, setup, running)
                : new MemberComparison(
                    member.Name,
                    [],
                    $"no etcd process on {member.Host} uses {member.DataDirectory}"
                );
        }
        catch (HostException exception)
        {
            return new MemberComparison(member.Name, [], exception.Message);
        }
    }
}
