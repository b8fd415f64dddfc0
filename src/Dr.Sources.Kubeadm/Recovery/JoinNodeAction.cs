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

    private static readonly string s_reconnectScript = EmbeddedScript.Read(
        typeof(JoinNodeAction),
        "reconnect-kubelet.sh"
    );

    private static readonly string s_joinScript = EmbeddedScript.Read(typeof(JoinNodeAction), "join-worker.sh");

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
        var wasJoined = JoinedHosts.Include(context, entry.Name);
        var predecessor = session.Settings.PredecessorOf(entry.Name);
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
                        s_reconnectScript,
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
        var host = session.Hosts[entry.Name];
        var node = session.Configuration.NodeOf(entry);
        var wasJoined = JoinedHosts.Include(context, entry.Name);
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

        var node = session.Configuration.NodeOf(entry);
        var placement = new FilePlacement(session.Hosts, context);
        var files = session.Material.Files;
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
        var command = KubeadmShell.Script(KubeadmSession.FolderOn(entry), s_joinScript, node.AuthorityPath) with
        {
            Input = node.ForJoin(session.Endpoint, bootstrap, JoinedHosts.SocketOf(context, entry.Name)),
        };
        await session.Hosts[entry.Name].RunKubeadmAsync("join the cluster", command, cancellationToken);
        return kept;
    }
}
