using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.LiveCluster.Rebuild;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Makes a host a node, with the labels, taints and settings of the node that it replaces. If that fails, the other nodes continue.</summary>
internal sealed class JoinNodeAction(KubeadmSession session) : IStepAction
{
    /// <summary>kubeadm approves the first certificate of a kubelet for this group.</summary>
    public const string BootstrapGroup = "system:bootstrappers:kubeadm:default-node-token";

    // `kubeadm join` leaves super-admin.conf to the first control plane too. Static pods such as kube-vip may mount it.
    private const string FinalizeScript = $"""
        phase mark-control-plane
        [ "$2" = joined ] || phase kubelet-finalize all
        [ "$1" = keep ] || grep -qs super-admin.conf {StaticPod.Folder}/* || rm -f /etc/kubernetes/super-admin.conf
        """;

    // The ignored checks are about static pods, what an interrupted join leaves behind, and a tool that a join does not use.
    // The preflight saw that the machine was free.
    private const string JoinScript = """
        [ ! -e /etc/kubernetes/kubelet.conf ] || exec systemctl start kubelet 9<&-
        trap 'rm -f "$folder/join.yaml" "$folder/discovery.conf"' EXIT
        (umask 077; cat >"$folder/join.yaml"; head -n 1 "$folder/join.yaml" >"$folder/discovery.conf"; sed -i 1d "$folder/join.yaml")
        systemctl is-enabled -q kubelet || systemctl enable -q kubelet
        checks=FileAvailable-$(printf %s "$1" | tr / -),FileAvailable--etc-kubernetes-bootstrap-kubelet.conf,Port-10250
        quiet kubeadm join --config "$folder/join.yaml" --ignore-preflight-errors="$checks,DirAvailable--etc-kubernetes-manifests,FileExisting-crictl"
        """;

    // Parameters: the run, the endpoint, and the servers that no longer exist. A kubelet that uses a local proxy keeps it.
    // Any other server that does not answer is replaced too: an earlier restore of the same point may have set it.
    // A kubelet registers its node only when it starts, and the snapshot may be older than the node.
    private const string ReconnectScript = """
        run=$1 endpoint=$2; shift 2
        for file in /etc/kubernetes/kubelet.conf /etc/kubernetes/admin.conf /etc/kubernetes/super-admin.conf; do
          server=$(sed -n 's#^ *server: *https://##p' "$file" 2>/dev/null) || continue
          silent=
          case $server in "$endpoint" | 127.* | localhost:* | "[::1]":*) ;; *)
            ! command -v bash >/dev/null || timeout 5 bash -c ': </dev/tcp/$0/$1' "$(echo "${server%:*}" | tr -d '[]')" "${server##*:}" 2>/dev/null || silent=$server ;;
          esac
          for old in "$@" $silent; do
            [ "$server" = "$old" ] || [ "${server%:*}" = "$old" ] || continue
            [ -e "$file.before-$run" ] || cp -p "$file" "$file.before-$run"
            sed -i "s#server: .*#server: https://$endpoint#" "$file"; sync "$file"
          done
        done
        systemctl restart kubelet 9<&-
        """;

    private static readonly TimeSpan s_bootstrapLifetime = TimeSpan.FromMinutes(30);

    public string Name => KubeadmSteps.Join;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (context.Before is { } done && !done.Findings.Any(finding => finding.IsDegrading))
        {
            return done;
        }

        var entry = session.Inventory.Host(context.Step.Host!);
        var (wasJoined, predecessor) = (
            JoinedHosts.Include(context, entry.Name),
            session.Settings.PredecessorOf(entry.Name)
        );
        using var api = await session.ConnectAsync(context, cancellationToken);
        try
        {
            await RehearsalFirewall.RemoveLeftoverAsync(session.Hosts[entry.Name], context.Plan, cancellationToken);
            var kept =
                wasJoined || KubeadmSteps.IsControlPlane(entry)
                    ? []
                    : await JoinWorkerAsync(api, context, entry, cancellationToken);
            await (wasJoined ? ReconnectAsync(context, entry, cancellationToken) : Task.CompletedTask);
            await AwaitHeartbeatAsync(api, context.Plan, entry, cancellationToken);
            await FinalizeAsync(api, context, entry, cancellationToken);
            return StepOutcome.Of(
                wasJoined ? "reconnected"
                    : predecessor == entry.Name ? "joined"
                    : $"joined in place of {predecessor}",
                kept
            );
        }
        catch (HostException exception)
        {
            return StepOutcome.Of("not joined", KubeadmSession.NodeFailed(context.Plan, entry.Name, exception));
        }
    }

    private Task ReconnectAsync(StepContext context, HostEntry entry, CancellationToken cancellationToken)
    {
        string[] old =
        [
            .. OldAddresses.Of(session),
            .. session.Configuration.ChangesEndpoint ? new[] { session.Material.Cluster.Endpoint } : [],
        ];
        // The kubelet of a control plane has been restarted already.
        return KubeadmSteps.IsControlPlane(entry) && old.Length == 0
            ? Task.CompletedTask
            : session
                .Hosts[entry.Name]
                .RunKubeadmAsync(
                    "restart the kubelet",
                    KubeadmShell.Script(
                        KubeadmSession.FolderOn(entry),
                        ReconnectScript,
                        [$"{context.Plan.Run}", $"{session.Endpoint}", .. old]
                    ),
                    cancellationToken
                );
    }

    private async Task AwaitHeartbeatAsync(
        ApiClient api,
        RestorePlan plan,
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var alive = await new Poll(session.Clock, session.Settings.ReadyTimeout).UntilAsync(
            () => Heartbeats.ReadAsync(api, plan, cancellationToken),
            nodes => nodes.Contains(entry.Name),
            cancellationToken
        );
        if (!alive.Contains(entry.Name))
        {
            throw new HostException(
                $"the kubelet of {entry.Name} sends no heartbeat",
                $"check that {entry.Name} reaches {session.Endpoint}, and read `journalctl -u kubelet` there"
            );
        }
    }

    private async Task FinalizeAsync(
        ApiClient api,
        StepContext context,
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var (host, node, wasJoined) = (
            session.Hosts[entry.Name],
            session.Configuration.NodeOf(entry),
            JoinedHosts.Include(context, entry.Name)
        );
        Dictionary<string, string>? annotations = null;
        if (KubeadmSteps.IsControlPlane(entry))
        {
            var keepsSuperAdmin =
                wasJoined || entry == KubeadmSteps.NodesOf(session.Inventory).First(KubeadmSteps.IsControlPlane);
            await host.RunKubeadmAsync(
                "mark the control plane",
                KubeadmShell.Script(
                    KubeadmSession.FolderOn(entry),
                    FinalizeScript,
                    keepsSuperAdmin ? "keep" : "",
                    wasJoined ? "joined" : ""
                ),
                cancellationToken
            );
            if (node.Model?.CriSocket is { } captured)
            {
                var socket = JoinedHosts.SocketOf(context, entry.Name);
                annotations = new()
                {
                    [ClusterNode.CriSocketAnnotation] = socket is null ? captured : $"unix://{socket}",
                };
            }
        }

        if (node.Model is { } model)
        {
            await api.PatchAsync(
                new ObjectName(ApiTypes.Nodes, null, entry.Name),
                new { Metadata = new { model.Labels, Annotations = annotations } },
                cancellationToken
            );
        }

        if (node.RequestsServingCertificate)
        {
            await new ServingCertificates(session, api).ApproveAsync(host, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<Finding>> JoinWorkerAsync(
        ApiClient api,
        StepContext context,
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var name = new ObjectName(ApiTypes.Nodes, null, entry.Name);
        // why: kubeadm refuses the name of a node that is Ready, and the snapshot says so of the lost machine
        if (
            await api.FindAsync(name, cancellationToken) is not null
            && !(await Heartbeats.ReadAsync(api, context.Plan, cancellationToken)).Contains(entry.Name)
        )
        {
            var unknown = new
            {
                Type = "Ready",
                Status = "Unknown",
                Reason = "NodeStatusUnknown",
            };
            await api.MergeAsync(
                name,
                DrJson.ToBytes(new { Status = new { Conditions = new[] { unknown } } }),
                new ApiWrite { Subresource = "status" },
                cancellationToken
            );
        }

        var (node, placement, files) = (
            session.Configuration.NodeOf(entry),
            new FilePlacement(session.Hosts, context),
            session.Material.Files
        );
        await new HostFiles(session.Hosts[entry.Name]).RemoveAsync(
            ManifestPatches.FolderIn(KubeadmSession.FolderOn(entry)),
            cancellationToken
        );
        await placement.ReplaceAsync(ManifestPatches.Of(node, entry), cancellationToken);
        var kept = await placement.AddAsync(
            node.Files.Where(file => !StaticPod.IsWithin(file.Path, StaticPod.Folder)).Concat(node.StaticPods),
            cancellationToken
        );
        var bootstrap = new ClientCertificates(session.Clock, session.Random).Issue(
            files.Certificate("ca.crt"),
            files.Certificate("ca.key"),
            $"O={BootstrapGroup}, CN=dr-join",
            s_bootstrapLifetime
        );
        var command = KubeadmShell.Script(KubeadmSession.FolderOn(entry), JoinScript, node.AuthorityPath) with
        {
            Input = node.ForJoin(session.Endpoint, bootstrap, JoinedHosts.SocketOf(context, entry.Name)),
        };
        await session.Hosts[entry.Name].RunKubeadmAsync("join the cluster", command, cancellationToken);
        return kept;
    }
}
