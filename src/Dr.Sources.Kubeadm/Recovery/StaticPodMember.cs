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

    private const string LogScript = """
        log=$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | head -n 1)
        if [ -n "$log" ]; then tail -n "$1" "$log"; else journalctl --quiet --no-pager --output=cat --lines="$1" -u kubelet; fi
        """;

    private static readonly string s_stopScript = EmbeddedScript.Read(typeof(StaticPodMember), "stop-control-plane.sh");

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
        host.RunKubeadmAsync(
            "stop the control plane",
            KubeadmShell.Script(folder, s_stopScript, StaticPod.Folder, StoppedManifests),
            cancellationToken
        );

    public async Task<string> LogEndAsync(ServiceDefinition service, int lines, CancellationToken cancellationToken) =>
        (await host.RunAsync(HostCommand.Shell(LogScript, $"{lines}"), cancellationToken)).Output;
}
