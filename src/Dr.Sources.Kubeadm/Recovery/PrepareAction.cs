using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Puts the captured files on a control plane, and lets kubeadm derive its certificates and kubeconfigs.</summary>
internal sealed class PrepareAction(KubeadmSession session) : IStepAction
{
    private const string DeriveScript = $"""
        rm -f "$folder/{KubeadmShell.JoinedMarker}"
        phase certs all; phase kubeconfig all
        """;

    private const string MarkScript = $"""
        : >"$folder/{KubeadmShell.JoinedMarker}"; sync "$folder"
        """;

    public string Name => KubeadmSteps.Prepare;

    /// <summary>Whether a captured file replaces the one that the machine has. Otherwise it is written only if the machine lacks it.</summary>
    /// <param name="wasJoined">Whether the machine is rolled back. It then gets its own configuration back, but keeps renewed certificates.</param>
    public static bool Replaces(NodeConfiguration node, BundleFile file, bool wasJoined) =>
        node.ControlPlane.ClusterWide.Contains(file.Path)
        || (
            wasJoined
            && node.HasOwnFiles
            && node.ControlPlane.Required.Concat(node.ControlPlane.Referenced).Contains(file.Path)
            && KeyReading.Facts(file) is { PublicKey: null, Certificates.Count: 0 }
        );

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = session.Inventory.Host(context.Step.Host!);
        var host = session.Hosts[entry.Name];
        var folder = KubeadmSession.FolderOn(entry);
        var node = session.Configuration.NodeOf(entry);
        var wasJoined = JoinedHosts.Include(context, entry.Name);
        var placement = new FilePlacement(session.Hosts, context);
        var files = node
            .Files.Where(file => !StaticPod.IsWithin(file.Path, StaticPod.Folder))
            .ToLookup(file => Replaces(node, file, wasJoined));
        await RehearsalFirewall.RemoveLeftoverAsync(host, context.Plan, cancellationToken);
        await placement.ReplaceAsync(files[true], cancellationToken);
        await new HostFiles(host).RemoveAsync(ManifestPatches.FolderIn(folder), cancellationToken);
        await placement.ReplaceAsync(ManifestPatches.Of(node, entry), cancellationToken);
        var kept = await placement.AddAsync(files[false], cancellationToken);
        using var configuration = new MemoryStream(
            Encoding.UTF8.GetBytes(
                session.Configuration.ForControlPlane(entry, JoinedHosts.SocketOf(context, entry.Name))
            )
        );
        await host.PutAsync($"{folder}/{KubeadmShell.ConfigurationName}", configuration, cancellationToken);
        await host.RunKubeadmAsync(
            "create the certificates",
            KubeadmShell.Script(folder, wasJoined ? MarkScript : DeriveScript),
            cancellationToken
        );
        return StepOutcome.Of(
            $"{files.Sum(group => group.Count()) - kept.Count} files as captured; "
                + (
                    wasJoined
                        ? "it keeps its certificates and its kubelet's settings"
                        : $"certificates for {entry.Address}"
                ),
            kept
        );
    }
}
