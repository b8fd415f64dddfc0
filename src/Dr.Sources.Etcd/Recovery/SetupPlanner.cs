using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Adds to a plan how each member will run, and how that differs from before. Changes nothing.</summary>
internal static class SetupPlanner
{
    /// <param name="members">Those that the run starts.</param>
    /// <exception cref="DrException">A member would not start, or Dr could not verify it.</exception>
    public static async Task<RestorePlan> AddAsync(
        RestorePlan plan,
        IReadOnlyList<EtcdMemberEntry> members,
        EtcdSourceFacts source,
        HostSet hosts,
        CancellationToken cancellationToken
    )
    {
        // Static pods get their captured manifests, and a sandbox differs on purpose.
        if (plan.Inventory.RequiredEtcd is { Runtime: not null } or { MemberKeys: null })
        {
            return plan;
        }

        var setups = members.Select(member => SetupRule.Decide(plan.Inventory, member, source)).ToList();
        plan = plan with { MemberSetups = setups };
        var launches = await Task.WhenAll(
            members.Select(member => ReadAsync(plan, member, hosts[member.Host], cancellationToken))
        );
        setups = [.. setups.Zip(launches, (setup, launch) => setup with { Planned = Predict(setup, launch) })];
        var remote = launches.Where(launch => MemberLaunch.IsUnit(plan.Inventory, launch.Member)).ToList();
        var differences = SettingsComparison.Findings(setups.Select(setup => setup.Planned).OfType<MemberComparison>());
        return plan.With([.. Describe(remote)], []) with
        {
            MemberSetups = setups,
            Notices = [.. plan.Notices, .. differences, .. Overridden(remote), .. Unknown(remote)],
        };
    }

    public static IEnumerable<RestoreItem> Items(RestorePlan plan, string part) =>
        (plan.MemberSetups ?? []).Select(setup => setup.Planned?.ToRow(part)).OfType<RestoreItem>();

    private static async Task<MemberLaunch> ReadAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        IHost host,
        CancellationToken cancellationToken
    )
    {
        var launch = await MemberLaunch.ReadAsync(plan, member, host, cancellationToken);
        if (plan.Inventory.Keys?.BundlesOn(member.Host) is [_, ..])
        {
            // The run puts the files in place before it starts the member.
            launch = launch with
            {
                Access = launch.Access with { MissingFiles = [] },
            };
        }

        return Refusal(launch) is var (problem, hint)
            ? throw new DrException(ErrorCode.Failed, $"cannot restore {member.Name} on {member.Host}: {problem}", hint)
            : launch;
    }

    private static (string Problem, string Hint)? Refusal(MemberLaunch launch)
    {
        var etcd = launch.Plan.Inventory.RequiredEtcd;
        var member = launch.Member;
        var service = launch.Predict();
        var keys = etcd.MemberKeys![member.Name].ToList();
        var kept = launch.Overrides is null ? null : launch.Unit!.Service;
        return kept is not null && member.Installed is null
                ? ("its unit could not be read at first", "run the command again")
            : kept is not null
            && member.ClientUrl.Scheme == Uri.UriSchemeHttp
            && !keys.Contains("clientUrl")
            && Listeners
                .Of(kept, "listen-client-urls")
                .Where(url => !url.IsLoopback)
                .All(url => url.Scheme == Uri.UriSchemeHttps)
                ? (
                    $"{etcd.Unit}.service serves its clients with TLS, and the inventory has no etcd.tls",
                    "set etcd.tls and etcd.clientTls in the inventory; to turn TLS off, give each member a clientUrl with http"
                )
            : member.PeerUrl.Scheme == Uri.UriSchemeHttps
            && service.Get("peer-cert-file") is null
            && !service.IsOn("peer-auto-tls")
                ? ("its peers use TLS, and it has no certificate for them", "set etcd.peerTls in the inventory")
            : member.ClientUrl.Scheme == Uri.UriSchemeHttps
            && service.RequiresCertificates()
            && etcd.ClientTls is { Certificate: null }
                ? (
                    "it requires client certificates, and etcd.clientTls has none",
                    "add `certificate` and `key` to etcd.clientTls in the inventory, or set etcd.user and `etcd.clientCertAuth: false`"
                )
            : etcd.RunAs is { } user && launch.Access.Obstacle is { } obstacle
                ? (
                    $"etcd.runAs is {user}, but {obstacle}",
                    $"create the account there (`useradd --system {user}`) and let it read etcd's files, or set `etcd.runAs: root`"
                )
            : null;
    }

    private static MemberComparison? Predict(MemberSetup setup, MemberLaunch launch)
    {
        var comparison = SettingsCheck.Compare(launch.Plan, launch.Member, setup, launch.Predict());
        return
            comparison.Differences.Count > 0
            || (MemberLaunch.IsUnit(launch.Plan.Inventory, launch.Member) && setup.Reference is not null)
            ? comparison
            : null;
    }

    private static IEnumerable<Decision> Describe(IReadOnlyList<MemberLaunch> launches) =>
        from launch in launches
        let service = launch.Predict()
        let text = launch.Overrides is null
            ? (
                Value: $"{service.Unit}.service is written by Dr, and runs as {service.User}",
                Why: launch.Access.Obstacle is { } obstacle
                    ? $"the captured account cannot be used: {obstacle}"
                    : "the host has no configured unit of its own; the member gets the known settings of the old ones"
            )
            : (
                Value: $"{service.Unit}.service is kept, and runs as {service.User}",
                Why: "it starts the restored data with its own settings, including a quota that is large enough"
            )
        group launch.Member.Host by text into same
        select new Decision($"service on {string.Join(", ", same)}", same.Key.Value, same.Key.Why).Briefly(
            "etcd service",
            $"{same.Key.Value} on {string.Join(", ", same)}"
        );

    private static IEnumerable<Finding> Overridden(IReadOnlyList<MemberLaunch> launches) =>
        from launch in launches
        where launch.Overrides is { Names.Count: > 0 }
        let file = InstalledUnit.PathOf(launch.Plan.Inventory.RequiredEtcd.Unit, MemberLaunch.SettingsDropIn)
        group launch.Member.Host by (file, names: string.Join(", ", launch.Overrides!.Names)) into same
        select new Finding(
            Severity.Notice,
            Codes.Etcd.UnitOverridden,
            string.Join(", ", same),
            $"{same.Key.file} replaces the unit's command, to set {same.Key.names}",
            "put these settings into the unit's own configuration, then delete that file and run `systemctl daemon-reload`"
        );

    private static IEnumerable<Finding> Unknown(IReadOnlyList<MemberLaunch> launches) =>
        from launch in launches
        where StartOptions.Of(launch.Plan, launch.Member).Setup!.Reference is not { IsComplete: true }
        group launch.Member.Name by true into members
        select new Finding(
            Severity.Notice,
            Codes.Etcd.SettingsUnknown,
            string.Join(", ", members),
            "the account, environment and configuration file of the old members are not known, so they are neither restored nor compared",
            "set etcd.runAs and etcd.extraArguments in the inventory; to record them in later points, set clusters[].etcd.ssh in dr.yaml"
        );
}
