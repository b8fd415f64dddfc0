using Dr.Infrastructure.Hosts;
using Dr.LiveCluster.Nodes;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Runs an etcd member as kubeadm's static pod. The member counts as running while its manifest is in place.</summary>
internal sealed class StaticPodMember(IHost host) : IHostServices
{
    /// <summary>The folder below <c>.dr</c> that keeps the manifests of a stopped control plane.</summary>
    public const string StoppedManifests = "stopped-manifests";

    private const string Manifest = $"{StaticPod.Folder}/etcd.yaml";

    // why the manifest last: it marks the end of this script
    private const string StartScript = $$"""
        [ ! -e {{Manifest}} ] || exec systemctl start kubelet 9<&-
        cat >"$folder/next"; mv "$folder/next" "$folder/{{KubeadmShell.ConfigurationName}}"
        {{KubeadmShell.StartKubelet}}
        phase etcd local
        """;

    // Containers outlive the kubelet, so their processes are killed. Only those in the host's network belong to the control plane.
    private const string StopScript = $$"""
        cd {{StaticPod.Folder}} 2>/dev/null || exit 0
        manifests=$(ls etcd.yaml kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml 2>/dev/null || :)
        [ -n "$manifests" ] || [ -d "$folder/{{StoppedManifests}}" ] || exit 0
        systemctl stop kubelet
        (umask 077; mkdir -p "$folder/{{StoppedManifests}}")
        [ -z "$manifests" ] || mv --backup=numbered $manifests "$folder/{{StoppedManifests}}"
        own=$(readlink /proc/self/ns/net)
        for attempt in $(seq 100); do
          left=
          for file in $(grep -lsxE 'etcd|kube-apiserver|kube-controller|kube-scheduler' /proc/[0-9]*/comm); do
            process=${file%/comm}
            [ "$(readlink "$process/ns/net")" = "$own" ] && grep -qs kubepods "$process/cgroup" || continue
            kill -KILL "${process#/proc/}" 2>/dev/null || :
            left=yes
          done
          [ -n "$left" ] || exit 0
          sleep 0.3
        done
        echo "error: processes of the control plane are still running" >&2; exit 1
        """;

    private const string LogScript = """
        log=$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | head -n 1)
        if [ -n "$log" ]; then tail -n "$1" "$log"; else journalctl --quiet --no-pager --output=cat --lines="$1" -u kubelet; fi
        """;

    private static readonly string[] s_fromPlan = ["initial-cluster", "initial-cluster-token", "quota-backend-bytes"];

    public async Task StartAsync(ServiceDefinition service, CancellationToken cancellationToken)
    {
        var path = $"{service.Folder}/{KubeadmShell.ConfigurationName}";
        var configuration =
            await new HostFiles(host).FindAsync(path, cancellationToken)
            ?? throw new HostException(
                $"cannot start etcd on {host.Name}: {path} is gone",
                "replace this control plane with `dr-restore replace`"
            );
        var flags = service
            .Arguments.Select(argument => argument.TrimStart('-').Split('=', 2))
            .Where(parts => s_fromPlan.Contains(parts[0]))
            .Select(parts => new Flag(parts[0], parts[1]));
        // why `existing`: etcd ignores it while it has data. If the data is ever lost, the pod fails instead of starting an empty cluster
        var input = KubeadmConfiguration.WithEtcdFlags(
            configuration,
            [.. flags, new Flag("initial-cluster-state", "existing")]
        );
        await host.RunKubeadmAsync(
            "start etcd",
            KubeadmShell.Script(service.Folder, StartScript) with
            {
                Input = input,
            },
            cancellationToken
        );
    }

    public async Task<ServiceState> StateAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        await new HostFiles(host).HoldsAsync(Manifest, cancellationToken) ? ServiceState.Running : ServiceState.Stopped;

    /// <summary>Stops the whole control plane: an API server that kept running would serve its cache of the old data.</summary>
    public Task StopAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        StopAsync(service.Folder, cancellationToken);

    /// <param name="folder">Dr's folder on the host.</param>
    public Task StopAsync(string folder, CancellationToken cancellationToken) =>
        host.RunKubeadmAsync("stop the control plane", KubeadmShell.Script(folder, StopScript), cancellationToken);

    public async Task<string> LogEndAsync(ServiceDefinition service, int lines, CancellationToken cancellationToken) =>
        (await host.RunAsync(HostCommand.Shell(LogScript, $"{lines}"), cancellationToken)).Output;
}
