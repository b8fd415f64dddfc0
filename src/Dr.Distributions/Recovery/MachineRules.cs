using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Recovery;

namespace Dr.Distributions.Recovery;

/// <summary>Decides whether a machine can become a node. Pure.</summary>
internal sealed class MachineRules(DistributionCluster cluster, Digest? authority, RestoreKind kind)
{
    public bool IsSurvivor(NodeSetup setup, MachineSurvey survey) =>
        !setup.IsServer && survey.Authority is not null && survey.Authority == authority;

    public IEnumerable<Finding> Check(string host, NodeSetup setup, MachineSurvey survey) =>
        new[]
        {
            Installation(host, setup, survey),
            Version(host, survey),
            Use(host, setup, survey),
            OldAddresses(host, setup),
        }.OfType<Finding>();

    private Finding? Installation(string host, NodeSetup setup, MachineSurvey survey) =>
        !survey.HasUnit
            ? new(
                Severity.Critical,
                Codes.Distribution.NotInstalled,
                host,
                $"{host} has no unit {setup.Unit}",
                $"install {cluster.Name} {cluster.Version} there as {(setup.IsServer ? "a server" : "an agent")}, and do not start it"
            )
        : setup.IsServer && setup.Settings.Value("profile") is not null && !survey.HasEtcdUser
            ? new(
                Severity.Critical,
                Codes.Distribution.NotInstalled,
                host,
                $"{host} has no user etcd, which the CIS profile of the cluster needs",
                "run `useradd -r -s /sbin/nologin -M -U etcd` there, and apply the kernel settings of the profile"
            )
        : null;

    private Finding? Version(string host, MachineSurvey survey)
    {
        var ahead = RequiredProgram.MinorOf(survey.Version)?.Minor - RequiredProgram.MinorOf(cluster.Version)?.Minor;
        return !survey.HasUnit || survey.Version == cluster.Version
            ? null
            : new(
                // A later release of k3s may embed another minor version of etcd, which its documentation forbids.
                ahead is null or 0
                || (ahead == 1 && cluster.Distribution == Distribution.Rke2)
                    ? Severity.Warning
                    : Severity.Critical,
                Codes.Distribution.OtherVersion,
                host,
                survey.Version is null
                    ? $"the program of the unit on {host} does not report its version, and the cluster had {cluster.Version}"
                    : $"{host} has {cluster.Name} {survey.Version}, and the cluster had {cluster.Version}",
                $"install {cluster.Version} there"
            );
    }

    private Finding? Use(string host, NodeSetup setup, MachineSurvey survey)
    {
        var stop = $"if no cluster needs that machine, run `{cluster.Name}-killall.sh` there";
        var (why, hint) =
            survey.RunsServer || (survey.RunsAgent && !IsSurvivor(setup, survey))
                ? (
                    $"{cluster.Name} or its control plane is running",
                    setup.IsServer ? $"{stop}, and add --in-place" : stop
                )
            : kind.IsIsolated && survey.RunsAgent
                ? (
                    "an agent of this cluster is running",
                    "remove a real node from the inventory of a rehearsal; on a machine of an earlier rehearsal, stop it"
                )
            : setup.IsServer && survey.HasData && !kind.StopsOldCluster
                ? (
                    $"{setup.Settings.ServerFolder}/db holds a datastore",
                    "add --in-place, which keeps it as db.before-RUN, or use another machine"
                )
            : default;
        return why is null
            ? null
            : new(Severity.Critical, Codes.Distribution.NodeInUse, host, $"on {host}, {why}", hint);
    }

    private static Finding? OldAddresses(string host, NodeSetup setup) =>
        setup.OldAddresses().ToList() is [_, ..] keys
            ? new(
                Severity.Warning,
                Codes.Distribution.ManualStep,
                host,
                $"{host} gets {string.Join(" and ", keys)} of {setup.Model.Name}, with an address that Dr cannot translate",
                $"correct it in {setup.Settings.ConfigFile} or its .d directory before you start the node"
            )
            : null;
}
