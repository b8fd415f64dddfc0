using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Installs the stock tool that restores the snapshot, and checks it before anything is stopped.</summary>
internal sealed class ToolsAction(KubeadmSession session, string etcdVersion) : IStepAction
{
    // Kubernetes' images of etcd 3.5 have etcdctl only, which restores a snapshot the same way.
    private const string ExtractScript = """
        mount=$folder/image; (umask 077; mkdir -p "$mount")
        unmount() { ctr -n k8s.io images unmount --rm "$mount" >/dev/null 2>&1 || :; rmdir "$mount" || :; }
        trap unmount EXIT
        mountpoint -q "$mount" || quiet ctr -n k8s.io images mount "$2" "$mount"
        tool=$mount/usr/local/bin/etcdutl; [ -e "$tool" ] || tool=$mount/usr/local/bin/etcdctl
        cp "$tool" "$1"
        """;

    private const string HelpScript = """chmod 700 "$1" && ETCDCTL_API=3 "$1" snapshot restore --help""";

    public string Name => KubeadmSteps.Tools;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = session.Inventory.Host(context.Step.Host!);
        var (host, target) = (session.Hosts[entry.Name], KubeadmSteps.RestorerOn(entry));
        var origin =
            session.Settings.Etcdutl
            ?? session.Configuration.NodeOf(entry).ControlPlane.Component(StaticPod.Etcd).Image;
        if (session.Settings.Etcdutl is null)
        {
            await host.RunKubeadmAsync(
                $"copy etcdutl out of {origin}",
                KubeadmShell.Script(KubeadmSession.FolderOn(entry), ExtractScript, target, origin),
                cancellationToken
            );
        }
        else
        {
            await using var file = File.OpenRead(origin);
            await host.PutAsync(target, file, cancellationToken);
        }

        var help = await host.RunAsync(HostCommand.Shell(HelpScript, target), cancellationToken);
        var needed = EtcdToolFacts.InImage(etcdVersion, target).CanBump ? "--bump-revision" : "--data-dir";
        return help.Succeeded && (help.Output + help.Error).Contains(needed, StringComparison.Ordinal)
            ? StepOutcome.Of($"from {origin}")
            : throw new HostException(
                $"cannot use the tool from {origin} on {host.Name}: {(help.Succeeded ? $"it has no `snapshot restore {needed}`" : help.LastLine)}",
                $"give this run up, and start a new one with etcdutl {etcdVersion} under kubeadm.etcdutl in the inventory"
            );
    }
}
