using System.Net;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Isolates a node of a rehearsal before its kubelet starts. The cluster runs every CronJob and operator with the real Secrets.</summary>
internal sealed class IsolateAction(KubeadmSession session) : IStepAction
{
    // Reserved for documentation, so no real host has it.
    private const string Nowhere = "198.51.100.1";

    public string Name => KubeadmSteps.Isolate;

    public bool RerunOnResume => true;

    public static Finding NotIsolated(string subject, string reason) =>
        new(
            Severity.Critical,
            Codes.Rehearsal.NotIsolated,
            subject,
            $"the workloads of this rehearsal could reach production: {reason}",
            "fix the cause, or isolate the network of these machines yourself; kubeadm.rehearsalEgress in the inventory allows addresses"
        );

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var host = session.Hosts[context.Step.Host!];
        var cluster = session.Material.Cluster;
        var pods = cluster.ClusterConfiguration.TextAt("networking", "podSubnet")?.Split(',') ?? [];
        // Only these reach the script and the unit, so nothing needs quoting there.
        var allowed = session
            .Inventory.Hosts.Select(entry => entry.Address)
            .Concat(pods)
            .Concat(session.Settings.RehearsalEgress)
            .Select(Network)
            .OfType<IPNetwork>()
            .ToList();
        var outside = cluster
            .Nodes.Select(node => node.Address)
            .Prepend(Nowhere)
            .Where(text =>
                IPAddress.TryParse(text, out var address) && !allowed.Exists(network => network.Contains(address))
            );
        try
        {
            await RehearsalFirewall.InstallAsync(host, [.. allowed.Select(network => $"{network}")], cancellationToken);
            await RehearsalFirewall.VerifyAsync(
                host,
                session.Endpoint,
                outside.OfType<string>().Take(3),
                cancellationToken
            );
            return StepOutcome.Of(
                $"it reaches only {string.Join(", ", session.Settings.RehearsalEgress.Prepend("the rehearsal's machines"))}"
            );
        }
        catch (HostException exception) when (!exception.IsUnreachable)
        {
            var findings = Acceptance.Apply([NotIsolated(host.Name, exception.Message)], context.Plan.Accepted);
            new PreflightReport(findings).RefuseCritical("the rehearsal");
            // Like a finding that was accepted in the preflight, it does not change the exit code.
            return StepOutcome.Of("NOT isolated, as accepted", findings[0] with { Severity = Severity.Notice });
        }
    }

    private static IPNetwork? Network(string text) =>
        IPNetwork.TryParse(text.Contains('/') ? text : $"{text}/{(text.Contains(':') ? 128 : 32)}", out var network)
            ? network
            : null;
}
