using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;

namespace Dr.Setup.Chart;

/// <summary>Finds what keeps a release from working in its cluster. Changes nothing.</summary>
internal sealed class ChartPreflight(ApiClient api, HelmRelease release)
{
    private const string NoLandlock =
        "Proofs of databases on volumes: the kernel has no Landlock, without which Dr does not run a database's own programs. Their files are still backed up. Add `landlock` to the kernel parameter `lsm=`, or move Dr to other nodes with the value `nodeSelector`.";

    /// <returns>What will not be protected, one sentence each.</returns>
    /// <exception cref="DrException">No node can be reached.</exception>
    public async Task<List<string>> CheckNodesAsync(CancellationToken cancellationToken)
    {
        await RefuseForbiddenAsync(cancellationToken);
        var nodes = await api.ListAsync(ApiTypes.Nodes, node => node.TextAt("metadata", "name")!, cancellationToken);
        var logins = await Task.WhenAll(nodes.Select(node => TryLogInAsync(node, cancellationToken)));
        var failures = logins.OfType<HostException>().ToList();
        if (failures.Count == nodes.Count && failures is [var first, ..])
        {
            throw first;
        }

        return
        [
            .. failures.Select(failure => $"The volumes of a node: {failure.Message}; {failure.Hint}."),
            .. ConfinedPrograms.CanRunUntrusted ? Array.Empty<string>() : [NoLandlock],
        ];
    }

    /// <exception cref="DrException">The claim of the service will never get a volume (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task RequireStateAsync(CancellationToken cancellationToken)
    {
        var name = new ObjectName(ApiTypes.Claims, release.Namespace, $"{release.Name}-state");
        var claim = await api.FindAsync(name, cancellationToken);
        if (claim.TextAt("status", "phase") == "Pending" && claim.TextAt("spec", "storageClassName") is null)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the service cannot start: the claim {name.Namespace}/{name.Name} gets no volume, because the cluster has no default storage class",
                "set the value `persistence.storageClass`, or `persistence.enabled` to false, and upgrade the release"
            );
        }
    }

    private async Task RefuseForbiddenAsync(CancellationToken cancellationToken)
    {
        var daemonSet = release.DaemonSet;
        var found = await api.FindAsync(
            new(ApiTypes.DaemonSets, daemonSet.Namespace, daemonSet.Name),
            cancellationToken
        );
        if ((int?)found.At("status", "currentNumberScheduled") > 0)
        {
            return;
        }

        var path = ApiPath.With(
            ApiPath.Of(ApiTypes.Events, daemonSet.Namespace),
            ("fieldSelector", $"involvedObject.name={daemonSet.Name},reason=FailedCreate")
        );
        var events = (await api.GetJsonAsync("list events", path, cancellationToken)).ListAt("items");
        if (events.LastOrDefault().TextAt("message") is { } refusal)
        {
            var isPodSecurity = refusal.Contains("PodSecurity", StringComparison.Ordinal);
            throw new DrException(
                ErrorCode.Usage,
                $"the DaemonSet {daemonSet} cannot create its pods: {(isPodSecurity ? "Pod Security forbids privileged pods in that namespace" : refusal)}",
                isPodSecurity
                    ? $"run `kubectl label --overwrite namespace {daemonSet.Namespace} pod-security.kubernetes.io/enforce=privileged`, and then `kubectl -n {daemonSet.Namespace} rollout restart daemonset {daemonSet.Name}`"
                    : "allow privileged pods with hostPID in that namespace"
            );
        }
    }

    private async Task<HostException?> TryLogInAsync(string node, CancellationToken cancellationToken)
    {
        try
        {
            var host = HostSet.Reach(new SshAccess(node) { DaemonSet = release.DaemonSet }, api.Clock);
            await host.RequireAsync("log in", new HostCommand(["true"]), cancellationToken);
            return null;
        }
        catch (HostException exception)
        {
            return exception;
        }
    }
}
