using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>The commands that only the distribution can perform, for each machine in order. Pure.</summary>
/// <param name="prepared">By host.</param>
internal sealed class ManualCommands(
    RebuildSession session,
    RestorePlan plan,
    IReadOnlyDictionary<string, PreparedMachine> prepared
)
{
    public IReadOnlyList<ManualTask> List()
    {
        var first = session.FirstServer;
        // No node can register before an API server runs, and that needs the first server's etcd.
        var api = first.Roles.Contains(RoleNames.Master)
            ? first
            : session.Nodes.First(host => host.Roles.Contains(RoleNames.Master));
        return
        [
            Reset(first, isWaiting: api == first),
            .. api == first ? [] : new[] { Join(api) },
            .. Passwords(api),
            .. session.Nodes.Except([first, api]).OrderBy(host => !NodeRoles.IsServer(host.Roles)).Select(Join),
        ];
    }

    private ManualTask Reset(HostEntry host, bool isWaiting)
    {
        var setup = session.SetupOf(host);
        var start = $"systemctl enable --now {(isWaiting ? "" : "--no-block ")}{setup.Unit}";
        // The last option overrides snapshots in S3.
        var reset =
            $"{SshCommandLine.QuoteIfNeeded(prepared[host.Name].Program)} server --cluster-reset --cluster-reset-restore-path={SshCommandLine.QuoteIfNeeded(DistributionSteps.StagedFile(plan))} --etcd-s3=false";
        return session.Cluster.Datastore == Datastore.Sqlite
            ? new(host.Name, host.Address, "Its database is in place.", [start])
            : new(
                host.Name,
                host.Address,
                "The reset has succeeded when it exits and has logged \"restart without --cluster-reset flag now\".",
                [$"(set -a; . {setup.EnvironmentFile}; {reset})", start]
            );
    }

    private ManualTask Join(HostEntry host)
    {
        var setup = session.SetupOf(host);
        return setup.IsServer
            ? new(
                host.Name,
                host.Address,
                "Wait until it has started before you continue.",
                [$"systemctl enable --now {setup.Unit}"]
            )
            : new(
                host.Name,
                host.Address,
                "An agent that is running must be restarted too.",
                [$"systemctl enable {setup.Unit}", $"systemctl restart --no-block {setup.Unit}"]
            );
    }

    // The first server deletes its own Secret when it starts after a reset.
    private IEnumerable<ManualTask> Passwords(HostEntry api)
    {
        var name = session.Cluster.Name;
        var data = session.SetupOf(api).Settings.DataDirectory;
        var kubectl =
            session.Distribution == Distribution.K3s
                ? $"{SshCommandLine.QuoteIfNeeded(prepared[api.Name].Program)} kubectl"
                : SshCommandLine.QuoteIfNeeded($"{data}/bin/kubectl");
        var secrets = prepared
            .Where(host => host.Value.LacksPassword)
            .Select(host => $"{host.Key}.node-password.{name}")
            .ToList();
        return secrets.Count == 0
            ? []
            :
            [
                new(
                    api.Name,
                    api.Address,
                    "The point lacks the passwords of these nodes, so the cluster would reject them.",
                    [
                        $"{kubectl} --kubeconfig {SshCommandLine.QuoteIfNeeded($"{data}/server/cred/admin.kubeconfig")} -n kube-system delete secret --ignore-not-found {string.Join(' ', secrets)}",
                    ]
                ),
            ];
    }
}
